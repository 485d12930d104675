package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link PlacementController} on the Raft leader: plans, submits the commands, and plans
 * again when all have completed. Every node runs one. Owned by one shard.
 */
public final class ControlLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);

    /** Moves a volume's ownership to another node, and calls back with the outcome. */
    public interface VolumeMover {
        /**
         * @param done called on the loop's shard: empty if it moved, otherwise the error
         */
        void move(VolumeRecord volume, NodeRecord to, Consumer<String> done);
    }

    private final Clock clock;
    private final Shard shard;
    private final MetadataClient metadata;
    private final FaultView faults;
    private final VolumeMover mover;
    private final NodeId self;
    private final LongSupplier wallMillis;
    private final Duration tick;
    private final PlacementController controller;
    private final LockTimes lockTimes = new LockTimes();
    private boolean isAdvancingClock;
    private boolean wasLeader;
    private boolean ended;
    private int pending;

    /**
     * @param self the node that it runs on
     * @param wallMillis milliseconds since 1970, for the timestamps of jobs
     * @param tick the planning interval
     * @param rules {@link HealingRules#ALL} in production
     */
    public ControlLoop(
            NodeId self,
            Clock clock,
            LongSupplier wallMillis,
            Shard shard,
            MetadataClient metadata,
            FaultView faults,
            VolumeMover mover,
            Duration tick,
            HealingRules rules) {
        this.self = self;
        this.clock = clock;
        this.wallMillis = wallMillis;
        this.shard = shard;
        this.metadata = metadata;
        this.faults = faults;
        this.mover = mover;
        this.tick = tick;
        this.controller = new PlacementController(rules, metadata::hasMovableVote);
    }

    /** A mover that takes ownership without asking the former owner, as after its failure. */
    public static VolumeMover byForce(MetadataClient metadata, Shard shard) {
        return (volume, to, done) ->
                metadata.submit(
                        new VolumeCommand.TakeOwnership(
                                volume.id(), volume.accessEpoch(), to.process()),
                        shard,
                        outcome -> done.accept(problem(outcome)));
    }

    /** Starts the loop; call once, from any thread. Running the result stops it. */
    public Runnable start() {
        shard.execute(this::tick);
        return () -> shard.execute(() -> ended = true);
    }

    private void tick() {
        assert shard.isCurrent();
        if (ended) {
            return;
        }
        boolean isLeader = metadata.isLeader();
        if (isLeader && !wasLeader) {
            controller.restart();
            lockTimes.restart();
        }
        wasLeader = isLeader;
        if (isLeader && pending == 0 && faults.hearsMajority()) {
            plan();
        }
        if (isLeader) {
            advanceLockClock();
        }
        shard.schedule(tick.toNanos(), this::tick);
    }

    private void advanceLockClock() {
        if (!isAdvancingClock) {
            lockTimes
                    .step(metadata.state().locks(), clock.nanos())
                    .ifPresent(command -> {
                        isAdvancingClock = true;
                        metadata.submit(command, shard, _ -> isAdvancingClock = false);
                    });
        }
    }

    private void plan() {
        ControlState state = metadata.state();
        JobStamp stamp = new JobStamp(self, wallMillis.getAsLong(), false);
        Links links = faults.links();
        PlacementController.Plan plan =
                controller.step(
                        state,
                        process -> isFit(state, links, process),
                        links,
                        clock.nanos(),
                        stamp);
        for (Command job : plan.jobs()) {
            pending++;
            if (job instanceof VolumeCommand.PurgeVolume purge) {
                purge(state, purge, stamp.millis());
            } else if (job instanceof ClusterCommand.EndMaintenance end) {
                endMaintenance(state, end, stamp.millis());
            } else {
                metadata.submit(job, shard, outcome -> onEnd(job.toString(), problem(outcome)));
            }
        }
        for (ClusterCommand.RetargetGroup retarget : plan.retargets()) {
            pending++;
            metadata.submit(
                    retarget,
                    shard,
                    outcome -> onEnd(retarget.pg() + " " + retarget.wanted(), problem(outcome)));
        }
        plan.volumes().forEach((volume, to) -> move(state, volume, to));
        if (!plan.retargets().isEmpty() || !plan.volumes().isEmpty()) {
            LOG.info(
                    "{} placement groups get other targets or primaries, {} volumes other owners",
                    plan.retargets().size(),
                    plan.volumes().size());
        }
    }

    /**
     * A node that responds counts as down if it is slow or flapping, does not replicate the log, or
     * has no device for its replicas.
     */
    private boolean isFit(ControlState state, Links known, ProcessId process) {
        NodeRecord node = state.nodes().get(process.node());
        return faults.isReachable(process)
                && metadata.isFollowing(process.node())
                && !known.isUnfit(process.node())
                && (node == null
                        || !(known.hasOnlySlowDevices(node) || hasLostAllDevices(state, node)));
    }

    /** A node that never had a device holds no group. */
    private static boolean hasLostAllDevices(ControlState state, NodeRecord node) {
        return node.devices().isEmpty()
                && (state.jobs().openLike(new JobKind.Rebuild(node.process())).isPresent()
                        || state.pools().values().stream()
                                .anyMatch(pool -> pool.coding().holdsOn(node.id()))
                        || state.placementGroups().values().stream()
                                .anyMatch(group -> Situation.holds(group, node.id())));
    }

    private void purge(ControlState state, VolumeCommand.PurgeVolume purge, long millis) {
        String name = state.nameOf(purge.volume());
        VolumeRecord volume = state.volumes().get(purge.volume());
        String reason =
                volume != null && volume.isDeleted()
                        ? " has no snapshots or clones any more"
                        : " had its time in the trash";
        submitAudited(
                purge,
                millis,
                "DELETE /v1/trash/" + purge.volume().value(),
                name + reason,
                "is purged");
    }

    private void endMaintenance(
            ControlState state, ClusterCommand.EndMaintenance end, long millis) {
        boolean hasExpired =
                Optional.ofNullable(state.nodes().get(end.node()))
                        .flatMap(node -> node.settings().maintenance())
                        .filter(maintenance -> maintenance.hasExpired(millis))
                        .isPresent();
        submitAudited(
                end,
                millis,
                "DELETE /v1/nodes/%s/maintenance".formatted(end.node().value()),
                "the maintenance of node %s %s"
                        .formatted(
                                end.node().value(),
                                hasExpired ? "expired" : "yielded to another failure"),
                "has ended");
    }

    /** Submits a command with an audit log entry, like an API request. */
    private void submitAudited(
            Command command, long millis, String request, String reason, String result) {
        AdminRequest asked =
                new AdminRequest("", 0, 0, self, millis, "cluster", "", request, reason);
        metadata.submit(
                new AccessCommand.Administer(asked, command),
                shard,
                outcome -> {
                    if (outcome instanceof Outcome.Applied) {
                        LOG.info("{}, and {}", reason, result);
                    }
                    onEnd(command.toString(), problem(outcome));
                });
    }

    private void move(ControlState state, VolumeId id, NodeId to) {
        VolumeRecord volume = state.volumes().get(id);
        NodeRecord node = state.nodes().get(to);
        if (volume != null && node != null) {
            pending++;
            mover.move(volume, node, problem -> onEnd(id + " to " + to, problem));
        }
    }

    /** A command's error; empty if it was applied. */
    private static String problem(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied _ -> "";
            case Outcome.Rejected(_, var reason, String message) ->
                    "rejected (" + reason + "): " + message;
            case Outcome.Unknown(String message) -> "outcome unknown: " + message;
        };
    }

    private void onEnd(String what, String problem) {
        assert shard.isCurrent();
        pending--;
        if (!problem.isEmpty()) {
            LOG.info("{}: {}", what, problem);
        }
    }
}
