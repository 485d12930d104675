package io.ashlar.metadata;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.security.NodeIdentity;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Which nodes with a valid certificate are members. A certificate alone is not enough, because a
 * removed node still has the CA's key: the control state must have the node's key, too.
 */
public final class NodeAdmission {
    private NodeAdmission() {}

    /** For data, liveness and the API. Empty if the node is accepted. */
    public static Optional<String> refusal(ControlState state, NodeIdentity peer) {
        String key = state.access().nodeKeys().get(peer.node());
        if (peer.key().equals(key)) {
            return Optional.empty();
        }
        String node = "node " + peer.node().value();
        if (state.access().revokedKeys().contains(peer.key())) {
            return Optional.of(
                    "the certificate of "
                            + node
                            + " is revoked, because the node was removed or has a new key; see"
                            + " 'ashlar node enroll --help'");
        }
        // The first voters, and the nodes of a cluster that is being secured, record their keys
        // when they first reach a leader.
        if (key == null && (state.nodes().containsKey(peer.node()) || !state.isFounded())) {
            return Optional.empty();
        }
        return Optional.of(
                node
                        + " has not joined this cluster with that key; run 'ashlar node enroll' on it");
    }

    /**
     * For Raft. A node that is behind learns of new members only through Raft, so it refuses an
     * unknown key only while it follows another leader.
     *
     * @param leader with whom this node is in contact, possibly itself
     */
    static Optional<String> raftRefusal(
            ControlState state, Supplier<Optional<NodeId>> leader, NodeIdentity peer) {
        return refusal(state, peer)
                .filter(_ ->
                        state.access().revokedKeys().contains(peer.key())
                                || leader.get().filter(id -> !id.equals(peer.node())).isPresent());
    }
}
