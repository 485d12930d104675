package io.ashlar.simulation;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Stops all nodes in the middle of a run, and recovers the cluster from its newest state and a
 * survey of the disks (docs/dev/protocol.md, "Rules of recovery"). No acknowledged write may be
 * lost.
 */
record Recoveries(SimulatedCluster cluster) {
    private static final long WALL_CLOCK_MILLIS = 1_800_000_000_000L;
    private static final long OPEN_NANOS_MAX = 5 * SimWorld.SECOND;

    /** Runs the world meanwhile. Nothing else may start a node until it returns. */
    void recover() {
        cluster.invariants().cost().onHistoryLost();
        SimWorld world = cluster.world();
        world.trace("--- the cluster is recovered");
        cluster.simNodes().forEach(SimNode::kill);
        cluster.nodes().forEach(cluster::replaceFailedDisks);
        var stopped = new OfflineCluster(cluster, cluster.nodes());
        long millis = WALL_CLOCK_MILLIS + world.nowNanos() / SimWorld.MILLI;
        // An exported state counts as old, so that volumes are held and nothing is freed.
        var saved =
                new SavedState(
                        new StateExport(cluster.newest(), millis, 1),
                        "the log",
                        world.random().chance(0.5));
        RecoveryProposal proposal = stopped.propose(saved, millis, Set.of());
        // The proposal names volumes, but the loss of cached writes is excused by group.
        List<Survey> surveys = stopped.surveys();
        RecoveryPlan plan = new RecoveryPlan(saved, surveys, millis, false, (_, _) -> false);
        List<PgId> withLoss =
                plan.groupsWithLoss().stream()
                        .filter(group -> !hasLostCachedWrites(group, surveys))
                        .toList();
        if (!withLoss.isEmpty()) {
            throw new Violation(
                    "recovery",
                    "all disks were surveyed, but " + withLoss + " would lose writes: " + surveys);
        }
        if (!plan.groupsWithLoss().isEmpty()) {
            world.trace("the operator accepts no data loss, and starts the nodes as they are");
            return;
        }
        if (!proposal.missingConsents().isEmpty()) {
            throw new Violation("recovery", "all disks were surveyed, but: " + proposal.report());
        }
        ControlState state = plan.state();
        state.recovery()
                .held()
                .forEach((volume, holds) -> {
                    if (holds.contains(Hold.MOVED) && saved.mayBeOld()) {
                        // The hold says that a clone is incomplete if its move had not ended.
                        cluster.grafter().ifPresent(operator -> operator.forgetContents(volume));
                    }
                });
        proposal.apply();
        if (state.recovery().isOpen()) {
            cluster.submit(
                    cluster.log()
                            .assumingDetached(
                                    new ClusterCommand.ReleaseVolumes(
                                            List.copyOf(state.recovery().held().keySet()))));
            world.after(
                    world.random().between(0, OPEN_NANOS_MAX),
                    () -> cluster.submit(new ClusterCommand.FinishRecovery()));
        }
    }

    /**
     * Whether power cuts have cost the group's members cached writes that another replica still
     * has. The plan rightly reports that.
     */
    private boolean hasLostCachedWrites(PgId group, List<Survey> surveys) {
        PgConfig config = cluster.newest().placementGroups().get(group);
        if (config == null || !cluster.options().cached()) {
            return false;
        }
        List<DeviceId> members = config.members().values().stream().map(Member::device).toList();
        boolean haveAllRebooted =
                config.members().values().stream()
                        .noneMatch(member ->
                                member.bootId()
                                        .equals(cluster.simNode(member.node()).record().bootId()));
        List<Survey.Replica> replicas =
                surveys.stream()
                        .flatMap(survey -> survey.replicas().stream())
                        .filter(replica -> holds(replica, group))
                        .toList();
        long newest =
                replicas.stream()
                        .filter(replica -> members.contains(replica.device()))
                        .mapToLong(Survey.Replica::sequence)
                        .max()
                        .orElse(0);
        return (haveAllRebooted || cluster.invariants().hasLostCaches())
                && replicas.stream().anyMatch(replica -> replica.committed() > newest);
    }

    /** A replica that has missed a split also holds the children of its group. */
    private boolean holds(Survey.Replica replica, PgId group) {
        Pool pool = Objects.requireNonNull(cluster.newest().pools().get(group.pool()));
        int count = Math.max(replica.groupCount(), pool.striping().initial());
        return replica.group().equals(new PgId(group.pool(), group.index() % count));
    }
}
