package io.ashlar.metadata.planning;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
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
        List<NodeRecord> others =
                state.servers().stream()
                        .filter(n ->
                                !n.id().equals(node)
                                        && n.adminState() == AdminState.ACTIVE
                                        && mayTake.test(n))
                        .toList();
        for (Pool pool : state.pools().values()) {
            if (state.groupsOf(pool.id()).stream()
                    .noneMatch(group -> group.targets().contains(node))) {
                continue;
            }
            List<PoolLayout> parts = pool.layout().parts();
            int replicas = pool.replicas() / parts.size();
            for (PoolLayout part : parts) {
                int domains = part.domainsAmong(others.stream());
                boolean isConcerned =
                        parts.size() == 1 || part.sites().contains(state.siteOf(node));
                if (isConcerned && domains < replicas) {
                    return "pool %s wants %s replicas%s, and without %s only %s failure domains are active and up; add a node in another one"
                            .formatted(
                                    pool.name(),
                                    replicas,
                                    part.limitsReplicas() ? " on nodes" + part.describe() : "",
                                    node,
                                    domains);
                }
            }
        }
        return null;
    }
}
