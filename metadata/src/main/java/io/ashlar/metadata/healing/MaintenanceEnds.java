package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Ends a maintenance that has expired, or during which another failure has left data without
 * redundancy. The ordinary rules for rebuilds and notifications then apply. Owned by one shard.
 */
final class MaintenanceEnds {
    /** A failover or an election makes nodes appear unresponsive for less than this. */
    private static final long RISK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private Map<NodeId, Long> atRiskSinceNanos = new TreeMap<>();

    void restart() {
        atRiskSinceNanos.clear();
    }

    List<Command> step(Situation situation, long nowNanos, long nowMillis) {
        Map<NodeId, Long> atRisk = new TreeMap<>();
        List<Command> commands = new ArrayList<>();
        for (NodeRecord node : situation.state().nodes().values()) {
            Maintenance maintenance = node.settings().maintenance().orElse(null);
            if (maintenance == null) {
                continue;
            }
            if (isAtRisk(situation, node.id())) {
                atRisk.put(node.id(), atRiskSinceNanos.getOrDefault(node.id(), nowNanos));
            }
            if (maintenance.hasExpired(nowMillis)
                    || nowNanos - atRisk.getOrDefault(node.id(), nowNanos) >= RISK_NANOS) {
                commands.add(
                        new ClusterCommand.EndMaintenance(node.id(), maintenance.untilMillis()));
            }
        }
        atRiskSinceNanos = atRisk;
        return commands;
    }

    private static boolean isAtRisk(Situation situation, NodeId node) {
        ControlState state = situation.state();
        Set<NodeId> planned = Maintenance.nodesIn(state.nodes());
        for (Pool pool : state.pools().values()) {
            for (PgConfig group : state.groupsOf(pool.id())) {
                List<NodeId> working = working(situation, group);
                if (Situation.holds(group, node)
                        && working.size() <= 1
                        && Maintenance.hasOtherFailure(group, pool, working, planned)) {
                    return true;
                }
            }
            if (pool.coding().holdsOn(node)
                    && spareFragments(situation, pool, Set.of()) <= 0
                    && spareFragments(situation, pool, planned) < pool.coding().parityMin()) {
                return true;
            }
        }
        return false;
    }

    /** A node in maintenance may be stopped at any time, so it does not count. */
    private static List<NodeId> working(Situation situation, PgConfig group) {
        return group.members().values().stream()
                .filter(member -> {
                    NodeRecord node = situation.state().nodes().get(member.node());
                    return node != null
                            && node.incarnation() == member.incarnation()
                            && node.deviceBytes().containsKey(member.device())
                            && !node.isInMaintenance()
                            && !situation.silent().contains(node.id());
                })
                .map(Member::node)
                .toList();
    }

    private static int spareFragments(Situation situation, Pool pool, Set<NodeId> countedAsUp) {
        return new FragmentRedundancy(
                        pool,
                        situation.state().nodes(),
                        (node, _) ->
                                countedAsUp.contains(node.id())
                                        || !(node.isInMaintenance()
                                                || situation.silent().contains(node.id())))
                .spare();
    }
}
