package io.ashlar.metadata.mirrors.rules;

import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Commands about the peers of mirrors. */
final class MirrorPeerRules {
    private MirrorPeerRules() {}

    static Result set(Step step, MirrorCommand.SetMirrorPeer command) {
        MirrorBook book = step.state().mirrors();
        MirrorPeer peer = command.peer();
        String start = "peer " + Names.quoted(peer.name()) + ": ";
        if (!Optional.ofNullable(book.peers().get(peer.name())).equals(command.expected())) {
            throw Rejection.stale(start + "it was changed meanwhile; try again");
        }
        if (!Names.isName(peer.name())) {
            throw Rejection.invalid(start + "that name is not allowed; " + Names.NAME_RULE);
        }
        if (command.expected().isEmpty() && book.peers().size() >= Limits.MIRROR_PEERS_MAX) {
            throw Rejection.invalid(
                    "there are " + Limits.MIRROR_PEERS_MAX + " peers already; remove one");
        }
        peer.link()
                .ifPresent(link ->
                        Rejection.requireValid(start, problem(step.state(), peer.name(), link)));
        return step.applied(step.state().withMirrors(book.with(peer)));
    }

    private static @Nullable String problem(ControlState state, String name, MirrorPeer.Link link) {
        if (link.cluster().equals(state.clusterId())) {
            return "a cluster cannot be its own peer; use the invitation on the other cluster";
        }
        if (link.addresses().isEmpty() || link.addresses().size() > Limits.MIRROR_ADDRESSES_MAX) {
            return link.addresses().size() + " addresses; give 1 to " + Limits.MIRROR_ADDRESSES_MAX;
        }
        for (MirrorPeer other : state.mirrors().peers().values()) {
            if (other.link().isPresent()) {
                boolean isSameCluster = other.link().get().cluster().equals(link.cluster());
                if (isSameCluster && !other.name().equals(name)) {
                    return "that cluster is peer " + other.name() + " already; use that name";
                }
                if (!isSameCluster && other.name().equals(name)) {
                    return "that name belongs to another cluster; choose another, or remove that peer first";
                }
            }
        }
        return null;
    }

    static Result delete(Step step, MirrorCommand.DeleteMirrorPeer command) {
        MirrorBook book = step.state().mirrors();
        if (!book.peers().containsKey(command.name())) {
            throw notFound(command.name());
        }
        return step.applied(step.state().withMirrors(book.withoutPeer(command.name())));
    }

    static Rejection notFound(String name) {
        return Rejection.notFound(
                "there is no peer "
                        + Names.quoted(name)
                        + "; list them with 'ashlar mirror peer list'");
    }
}
