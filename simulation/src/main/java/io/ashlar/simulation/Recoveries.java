package io.ashlar.simulation;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Stops all nodes in the middle of a run, and recovers the cluster from its newest state and a
 * survey of the disks (docs/protocol.md, "Rules of recovery"). No acknowledged write may be lost.
 */
record Recoveries(SimulatedCluster cluster) {
    private static final long WALL_CLOCK_MILLIS = 1_800_000_000_000L;
    private static final long OPEN_NANOS_MAX = 5 * SimWorld.SECOND;

    /** Runs the world meanwhile. Nothing else may start a node until it returns. */
    void recover() {
        cluster.invariants().cost().onHistoryLost();
        SimWorld world = cluster.world();
        world.trace("--- the cluster is recovered");
        List<StoredReplicas> opened = new ArrayList<>();
        List<Survey> surveys = new ArrayList<>();
        cluster.simNodes().forEach(SimNode::kill);
        for (SimNode node : cluster.simNodes()) {
            cluster.replaceFailedDisks(node.id());
            surveys.add(survey(node, opened));
        }
        long millis = WALL_CLOCK_MILLIS + world.nowNanos() / SimWorld.MILLI;
        // An exported state counts as old, so that volumes are held and nothing is freed.
        var saved =
                new SavedState(
                        new StateExport(cluster.newest(), millis, 1),
                        "the log",
                        world.random().chance(0.5));
        RecoveryPlan plan = new RecoveryPlan(saved, surveys, millis);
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
        ControlState state = plan.state();
        state.recovery()
                .held()
                .forEach((volume, holds) -> {
                    if (holds.contains(Hold.MOVED) && saved.mayBeOld()) {
                        // The hold says that a clone is incomplete if its move had not ended.
                        cluster.grafter().ifPresent(operator -> operator.forgetContents(volume));
                    }
                });
        cluster.log().beginGeneration(state);
        opened.forEach(replicas -> replicas.adopt(state));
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

    private Survey survey(SimNode node, List<StoredReplicas> opened) {
        NodeRecord record = node.record();
        var process =
                new SimProcess(cluster.world(), new ProcessId(node.id(), 0), record.bootId(), 0);
        List<Survey.Replica> found = new ArrayList<>();
        for (SimDisk disk : List.copyOf(node.disks())) {
            disk.setFull(false, false);
            cluster.invariants().reloaded(disk);
            opened.add(OfflineReplicas.of(disk, process));
            found.addAll(opened.getLast().survey(_ -> true));
        }
        return new Survey(record, "", found);
    }
}
