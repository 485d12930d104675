package io.ashlar.volume.owner;

import io.ashlar.common.ProcessId;
import io.ashlar.volume.IoError;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that unmapped hosts are fenced (docs/dev/protocol.md, "Mappings"). Owned by the volume's
 * shard.
 *
 * <p>A request first waits for a read index. From then on the view includes the unmap, and {@link
 * MappingCheck} admits nothing more of the host. The request is answered once the host's admitted
 * parts have been dropped or have completed.
 */
final class UnmapFences {
    private record Request(ProcessId from, long id) {}

    private final OwnedVolume volume;
    private final OwnerContext context;
    private final PartIssuer issuer;
    private final MappingCheck mappings;
    private final List<Request> awaitingView = new ArrayList<>();
    private final List<Request> draining = new ArrayList<>();

    UnmapFences(
            OwnedVolume volume, OwnerContext context, PartIssuer issuer, MappingCheck mappings) {
        this.volume = volume;
        this.context = context;
        this.issuer = issuer;
        this.mappings = mappings;
    }

    void onRequest(ProcessId from, ToOwner.Control message) {
        Request request = new Request(from, message.id());
        if (!volume.isServing()) {
            answer(request, false);
        } else if (!awaitingView.contains(request) && !draining.contains(request)) {
            awaitingView.add(request);
            if (context.rules().has(Rule.UNMAP_READ_INDEX)) {
                context.proof().afterBarrier(() -> drain(request));
            } else {
                drain(request);
            }
        }
    }

    private void drain(Request request) {
        if (!awaitingView.remove(request)) {
            return;
        }
        draining.add(request);
        for (OwnedPart part : List.copyOf(issuer.undecided())) {
            ToIngress dropped = answerIfDropped(part);
            if (dropped != null && part.state == OwnedPart.State.ADMITTED) {
                issuer.decide(part, dropped);
            }
        }
        answerReady();
    }

    /** Returns the reply for a part that must not be issued again, or null. */
    @Nullable ToIngress answerIfDropped(OwnedPart part) {
        return !draining.isEmpty() && isFenced(part) ? part.failed(IoError.NO_SUCH_VOLUME) : null;
    }

    private boolean isFenced(OwnedPart part) {
        // The host may have been mapped again, read-only, before its writes were drained.
        return (!mappings.isMapped(part.message.host()) || mappings.isForbidden(part))
                && context.rules().has(Rule.UNMAP_DRAIN);
    }

    /** Called whenever a part completes. */
    void answerReady() {
        if (!draining.isEmpty() && issuer.undecided().stream().noneMatch(this::isFenced)) {
            draining.forEach(request -> answer(request, true));
            draining.clear();
        }
    }

    /** Redirects all requests to the next owner. */
    void cancelAll() {
        awaitingView.forEach(request -> answer(request, false));
        awaitingView.clear();
        draining.forEach(request -> answer(request, false));
        draining.clear();
    }

    private void answer(Request request, boolean isDone) {
        context.post()
                .send(
                        request.from.node(),
                        new ToIngress.ControlDone(request.from.incarnation(), request.id, isDone));
    }
}
