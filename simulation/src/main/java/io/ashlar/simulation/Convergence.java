package io.ashlar.simulation;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.SpanJoins;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.SpanRules;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.workload.SimulatedHost;
import io.ashlar.simulation.workload.SimulatedOwner;
import io.ashlar.simulation.workload.SnapshotWorkload;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.wire.Action;
import io.ashlar.volume.wire.ToOwner;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks a cluster after all faults have ended: it must regain full redundancy in time, answer all
 * requests, and have all acknowledged data.
 */
public final class Convergence {
    private static final long SETTLING_NANOS = SimWorld.SECOND;

    /** Longer than the interval at which a refused request to settle a compare mark is retried. */
    private static final long SETTLE_QUIET_NANOS = 2 * SimWorld.SECOND;

    private static final long POLL_NANOS = 20 * SimWorld.MILLI;

    /** See docs/dev/protocol.md, "Hold-down". */
    private static final long HOLD_DOWN_NANOS_MAX = 2 * 60 * SimWorld.SECOND;

    private final SimulatedCluster cluster;
    private long settledNanos;

    Convergence(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Whether every group is fully in sync, every view is current, and every volume is served. */
    private boolean isConverged() {
        ControlState newest = cluster.log().newest();
        for (PgConfig config : newest.placementGroups().values()) {
            if (!config.members().keySet().equals(config.targets())
                    || !config.primary().equals(config.preferred())
                    || !isNowhereElse(config)) {
                return false;
            }
            for (Member member : config.members().values()) {
                SimNode.Life life = cluster.simNode(member.node()).life();
                if (life == null || !life.process().id().equals(member.process())) {
                    return false;
                }
            }
        }
        if (!PoolMoves.inProgress(newest).isEmpty()
                || hasDeletedGroups(newest)
                || !cluster.stripes().isSettled()) {
            return false;
        }
        for (SimNode node : cluster.simNodes()) {
            SimNode.Life life = node.life();
            if (life == null || life.metadata().state().index() != newest.index()) {
                return false;
            }
        }
        return !cluster.simHosts().isEmpty()
                || cluster.volumes().stream().allMatch(v -> readyOwner(v) != null);
    }

    /** Whether any disk still has a group of a deleted pool. */
    private boolean hasDeletedGroups(ControlState newest) {
        for (SimNode node : cluster.simNodes()) {
            for (SimDisk disk : node.disks()) {
                if (!disk.hasFailed()
                        && disk.groups().stream().anyMatch(pg -> newest.isPoolDeleted(pg.pool()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a group's replicas are dropped from all disks but those of its members. */
    private boolean isNowhereElse(PgConfig config) {
        for (SimNode node : cluster.simNodes()) {
            Member member = config.members().get(node.id());
            for (SimDisk disk : node.disks()) {
                if (member == null || !member.device().equals(disk.id())) {
                    // a failed disk cannot be erased
                    if (!disk.hasFailed() && !disk.digests(config.id()).isEmpty()) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private @Nullable SimulatedOwner readyOwner(VolumeId volume) {
        VolumeRecord record = cluster.log().newest().volumes().get(volume);
        if (record == null || !cluster.isProcess(record)) {
            return null;
        }
        SimNode.Life life = cluster.simNode(record.owner().node()).life();
        SimulatedOwner owner = life == null ? null : life.owner();
        return owner != null && owner.isReady(volume) ? owner : null;
    }

    private int inFlight() {
        return cluster.owners().mapToInt(SimulatedOwner::inFlight).sum()
                + cluster.simHosts().stream().mapToInt(SimulatedHost::inFlight).sum();
    }

    /** Waits for convergence, and fails if it exceeds the budget. */
    public void await(long budgetNanos) {
        if (poll(this::isConverged, budgetNanos)
                || (endSpikes(budgetNanos) && poll(this::isConverged, budgetNanos))) {
            return;
        }
        throw new Violation(
                "liveness",
                "not converged "
                        + budgetNanos / SimWorld.SECOND
                        + " s after everything had healed: "
                        + describe());
    }

    /**
     * Latency spikes outlast the other faults. Frequent long ones make nodes slow, and restart
     * catch-ups and scrubs. Returns whether there were any, and no component is slow afterwards.
     */
    private boolean endSpikes(long budgetNanos) {
        if (!cluster.network().hasSpikes()) {
            return false;
        }
        cluster.network().endSpikes();
        return poll(() -> !hasSlowComponent(), HOLD_DOWN_NANOS_MAX + budgetNanos);
    }

    private boolean hasSlowComponent() {
        return cluster.lives().stream()
                .anyMatch(life ->
                        life.program().groups() instanceof ReplicationNode groups
                                && !(groups.faults().slowness().isEmpty()
                                        && groups.faults().flapping().isEmpty()));
    }

    /** For a condition that is too expensive to be checked after every event. */
    private boolean poll(BooleanSupplier condition, long budgetNanos) {
        for (long waited = 0; !condition.getAsBoolean(); waited += POLL_NANOS) {
            if (waited >= budgetNanos) {
                return false;
            }
            cluster.world().runFor(POLL_NANOS);
        }
        return true;
    }

    /** Runs the world until the condition holds, and fails if that exceeds the budget. */
    private void require(BooleanSupplier condition, long budgetNanos, String problem) {
        if (!cluster.world().runUntil(condition, budgetNanos)) {
            throw new Violation("liveness", problem + ": " + describe());
        }
    }

    private void awaitCallback(Consumer<Runnable> work, long budgetNanos, String problem) {
        boolean[] done = new boolean[1];
        work.accept(() -> done[0] = true);
        require(() -> done[0], budgetNanos, problem);
    }

    /** Stops the clients and waits for what they have in flight. */
    public void quiesce(long budgetNanos) {
        cluster.setWorking(false);
        if (!cluster.world().runUntil(() -> inFlight() == 0, budgetNanos)) {
            throw new Violation(
                    "liveness", inFlight() + " requests stay unanswered: " + describe());
        }
    }

    /** Scrubs all groups until nothing is left to repair. */
    void scrubEverything(long budgetNanos) {
        if (cluster.lives().stream().anyMatch(life -> life.program().scrubs().isEmpty())) {
            return; // this program has no scrub
        }
        Map<PgId, PgConfig> before;
        do {
            before = cluster.log().newest().placementGroups();
            long job = cluster.planner().scrub();
            BooleanSupplier ends =
                    () -> cluster.world().runUntil(() -> isScrubbed(job), budgetNanos);
            if (!ends.getAsBoolean() && !(endSpikes(budgetNanos) && ends.getAsBoolean())) {
                throw new Violation("liveness", "scrubs do not end: " + describe());
            }
            // A member that joined in the meantime was not fully scrubbed.
        } while (!cluster.log().newest().placementGroups().equals(before));
        cluster.invariants().checkScrubbed();
    }

    /** Whether every group has been scrubbed; the control loop, if one runs, then ends the job. */
    private boolean isScrubbed(long id) {
        JobRecord job = cluster.log().newest().jobs().all().get(id);
        return job == null || job.left().isEmpty();
    }

    /** Settling a compare mark rewrites a block, so the final checks wait for the last retry. */
    void onSent(PeerMessage message) {
        if (message instanceof ToOwner.Part part && part.action() instanceof Action.Settle) {
            settledNanos = cluster.world().nowNanos() + SETTLE_QUIET_NANOS;
        }
    }

    /** Reads every region, then checks contents and history. */
    public void verifyEverything(long budgetNanos) {
        if (!cluster.simHosts().isEmpty()) {
            awaitCallback(
                    cluster.simHosts().getFirst()::readEverything,
                    budgetNanos,
                    "hosts could not read in time");
        } else {
            readByOwners(budgetNanos);
        }
        cluster.photographer()
                .ifPresent(operator ->
                        awaitCallback(operator::verifyAll, budgetNanos, "snapshots stay unread"));
        cluster.grafter()
                .ifPresent(operator -> {
                    operator.lookAtAll();
                    require(operator::isAtRest, budgetNanos, "clones stay unread");
                });
        // Marks of comparisons are settled by entries that no host waits for.
        cluster.world().runUntil(() -> false, SETTLING_NANOS);
        cluster.world().runUntil(() -> cluster.world().nowNanos() >= settledNanos, budgetNanos);
        // The cluster trims unreferenced blocks: wait until those entries have reached all members.
        require(this::isLevel, budgetNanos, "members do not get all entries");
        cluster.invariants().checkReplicasEqual();
        cluster.ledger().history().check();
    }

    /** Whether the logs of all members of each group end with the same entry. */
    private boolean isLevel() {
        for (PgConfig config : cluster.log().newest().placementGroups().values()) {
            Set<Long> ends = new HashSet<>();
            for (Member member : config.members().values()) {
                SimDisk disk = cluster.disk(member.device());
                if (disk != null) {
                    ends.add(disk.lastSequence(config.id()));
                }
            }
            if (ends.size() > 1) {
                return false;
            }
        }
        return true;
    }

    /** Without snapshots, only the version of each block that the volume reads may remain. */
    void reclaimEverything(long budgetNanos) {
        require(this::areSpansJoined, budgetNanos, "spans are not joined");
        Runnable delete = () -> deleteSnapshots(budgetNanos);
        cluster.smallDisks().ifPresentOrElse(disks -> disks.whileFull(delete), delete);
    }

    private void deleteSnapshots(long budgetNanos) {
        cluster.grafter().ifPresent(CloneWorkload::deleteAll);
        cluster.photographer()
                .ifPresentOrElse(SnapshotWorkload::deleteAll, cluster::freezeForAMoment);
        cluster.freezeOthersForAMoment();
        if (!poll(() -> unreclaimed().isEmpty(), budgetNanos)) {
            throw new Violation(
                    "space", "unreferenced blocks remain: " + unreclaimed() + describe());
        }
    }

    private boolean areSpansJoined() {
        ControlState newest = cluster.log().newest();
        return newest.volumes().values().stream()
                .filter(volume -> SpanRules.mayJoin(newest, volume))
                .allMatch(volume ->
                        SpanJoins.expected(volume.id(), newest.readersOf(volume.id())).isEmpty());
    }

    /** The chunks of the first replica that has unreferenced blocks; empty if none has. */
    private String unreclaimed() {
        ControlState newest = cluster.log().newest();
        for (PgConfig config : newest.placementGroups().values()) {
            for (Member member : config.members().values()) {
                SimDisk disk = cluster.disk(member.device());
                if (disk != null
                        && (disk.hasShadowed(config.id())
                                || hasForeign(
                                        newest,
                                        config.id().pool(),
                                        disk.digests(config.id()).keySet()))) {
                    return config.id()
                            + " at "
                            + member.node()
                            + " has "
                            + disk.digests(config.id()).keySet();
                }
            }
        }
        return cluster.stripes().unreclaimed();
    }

    private static boolean hasForeign(ControlState newest, int pool, Set<ChunkId> chunks) {
        return chunks.stream()
                .anyMatch(chunk -> {
                    VolumeRecord volume = newest.volumes().get(chunk.volume());
                    return volume == null || volume.pool() != pool;
                });
    }

    private void readByOwners(long budgetNanos) {
        for (VolumeId volume : cluster.volumes()) {
            // A delayed move command may be applied at any time; then the read is repeated.
            boolean[] done = new boolean[1];
            long[] askedEpoch = new long[1];
            require(
                    () -> {
                        SimulatedOwner owner = readyOwner(volume);
                        long epoch = accessEpoch(volume);
                        if (owner != null && epoch > askedEpoch[0]) {
                            askedEpoch[0] = epoch;
                            owner.readEverything(volume, () -> done[0] = true);
                        }
                        return done[0];
                    },
                    budgetNanos,
                    volume + " could not be read in time");
        }
    }

    private long accessEpoch(VolumeId volume) {
        VolumeRecord record = cluster.log().newest().volumes().get(volume);
        return record == null ? 0 : record.accessEpoch();
    }

    /** A short description of the cluster's state. */
    private String describe() {
        StringBuilder text = new StringBuilder();
        ControlState newest = cluster.log().newest();
        newest.placementGroups().values().forEach(g -> text.append("\n  ").append(g));
        newest.pools().values().forEach(pool -> text.append("\n  ").append(pool));
        newest.volumes().values().forEach(v -> text.append("\n  ").append(v));
        for (SimNode node : cluster.simNodes()) {
            SimNode.Life life = node.life();
            text.append("\n  ").append(node.id());
            if (life == null) {
                text.append(" is down");
            } else {
                text.append(" runs ")
                        .append(life.process())
                        .append(", view at ")
                        .append(life.metadata().state().index())
                        .append(" of ")
                        .append(newest.index())
                        .append(", ")
                        .append(life.program().describe());
            }
        }
        return text.toString();
    }
}
