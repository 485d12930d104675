package io.ashlar.metadata.planning;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Explains why a node cannot be emptied. */
public final class Obstacle {
    private Obstacle() {}

    /**
     * Why a node's replicas cannot be placed elsewhere; null if they can. The text has no final
     * punctuation, so that callers can append alternatives.
     *
     * @param mayTake whether a node is available as a target
     */
    public static @Nullable String of(
            ControlState state, NodeId node, Predicate<NodeRecord> mayTake) {
        long domains =
                state.nodes().values().stream()
                        .filter(n -> !n.id().equals(node))
                        .filter(n -> n.adminState() == AdminState.ACTIVE)
                        .filter(n -> !n.devices().isEmpty() && mayTake.test(n))
                        .map(NodeRecord::failureDomain)
                        .distinct()
                        .count();
        for (PgConfig group : state.placementGroups().values()) {
            Pool pool = state.pools().get(group.id().pool());
            if (pool != null && group.targets().contains(node) && domains < pool.replicas()) {
                return "pool "
                        + pool.name()
                        + " wants "
                        + pool.replicas()
                        + " replicas, and without "
                        + node
                        + " only "
                        + domains
                        + " failure domains are active and up; add a node in another one";
            }
        }
        return null;
    }
}
