package io.ashlar.simulation;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.healing.IsolatedLeader;
import io.ashlar.metadata.healing.LeaderChoice;
import io.ashlar.metadata.state.Sides;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Transfers the leadership of the modelled log as {@link io.ashlar.metadata.healing.VoterLoop} does
 * that of Raft.
 */
public final class LeaderTransfers {
    private static final long TICK_NANOS = 250 * SimWorld.MILLI;
    private final SimulatedCluster cluster;
    private final Map<NodeId, IsolatedLeader> isolated = new TreeMap<>();
    private final Map<NodeId, IsolatedLeader> worse = new TreeMap<>();

    public LeaderTransfers(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Checks now, and from then on periodically. */
    public void tick() {
        NodeId leader = cluster.log().leader();
        for (SimNode.Life life : cluster.lives()) {
            if (life.process().isRunning()) {
                check(life.node(), life, life.node().equals(leader));
            }
        }
        cluster.world().after(TICK_NANOS, this::tick);
    }

    private void check(NodeId self, SimNode.Life life, boolean isLeader) {
        var choice =
                new LeaderChoice(
                        isLeader && life.program().groups() instanceof ReplicationNode groups
                                ? groups.sides()
                                : Sides.NONE,
                        life.program().links());
        long now = cluster.world().nowNanos();
        List<NodeId> better =
                choice.betterThan(self, cluster.nodes()).stream()
                        .filter(other -> isLeader && reaches(self, other))
                        .toList();
        isolated.computeIfAbsent(self, IsolatedLeader::new)
                .check(
                        choice.forIsolated(cluster.nodes()),
                        isLeader,
                        life.program().groups() instanceof ReplicationNode node
                                && node.isUnfitToLead(),
                        now)
                .or(() ->
                        worse.computeIfAbsent(self, IsolatedLeader::new)
                                .checkSuccessors(better, isLeader, choice.links(), now))
                .filter(to -> reaches(self, to))
                .ifPresent(cluster.log()::handOver);
    }

    private boolean reaches(NodeId from, NodeId to) {
        return cluster.isUp(to) && cluster.network().passesBothWays(from, to);
    }
}
