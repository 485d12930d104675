package io.ashlar.replication.group.device;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.MoveOutcome;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.faults.Slowness;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a group on exactly one device of this node. It runs moves, and deletes stale replicas from
 * the other devices: what a move has left behind, or what a disk had before it was absent. Confined
 * to the group's shard.
 */
public final class ReplicaLocation {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLocation.class);

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final DevicePlacement placement;
    private final ReplicaDevice device;
    private final Replica replica;
    private @Nullable ReplicaMove move;
    private boolean isDropping;
    private long nextDropNanos;

    public ReplicaLocation(GroupContext group, DevicePlacement placement, ReplicaDevice device) {
        this.group = group;
        this.environment = group.environment();
        this.placement = placement;
        this.device = device;
        this.replica = group.replica();
        this.nextDropNanos = group.environment().clock().nanos();
    }

    /** Starts a move if the group's state allows it. {@code done} is called exactly once. */
    public void moveTo(ChunkDevice target, @Nullable PgConfig config, Consumer<MoveOutcome> done) {
        NodeRecord node = group.view().nodes().get(environment.self().node());
        if (config == null
                || !isNamed(config)
                || replica.learnState() != null
                || replica.failure() != null
                || group.view().recovery().isOpen()) {
            done.accept(new MoveOutcome.NotMoved("the replica is not in sync"));
        } else if (node == null
                || !node.devices().contains(target.id())
                || target.id().equals(device.id())) {
            done.accept(new MoveOutcome.NotMoved("device " + target.id() + " cannot take it"));
        } else if (!isSettled() || !isQuiet() || device.hasFormerReads() || !prepare(target)) {
            done.accept(new MoveOutcome.NotMoved("an earlier move or deletion is not complete"));
        } else {
            move = new ReplicaMove(group, device, target, config.epoch(), done);
            move.start(replica);
        }
    }

    /** See {@link ReplicaMove#cancel}. */
    public void cancelMove(String reason) {
        if (move != null) {
            move.cancel(reason);
        }
    }

    /** Call for each configuration with a higher epoch, before the group acts on it. */
    public void onConfig(PgConfig next) {
        if (move != null) {
            move.onConfig(next);
        }
    }

    /** Ends a move at once, given a configuration that is newer than any it has proposed for. */
    public void endMove(@Nullable PgConfig next) {
        if (move != null) {
            if (next != null) {
                move.settle(next);
            }
            move.end("the group is split");
        }
    }

    private boolean prepare(ChunkDevice other) {
        return placement.prepare(group.id(), other, group.view());
    }

    /** Records that the group may write to its device again. */
    public void markInUse() {
        placement.noteStored(group.id(), device.current());
    }

    /** Records that the replica's deletion from its device is durable. */
    public void onDropped() {
        placement.noteDropped(group.id(), device.current());
    }

    /** Chooses the device for a replica that was deleted, once no device has anything of it. */
    public void placeAnew() {
        if (device.isQuiet()
                && placement.holders(group.id()).stream().allMatch(ReplicaLocation::hasFailed)) {
            placement.offer(group.id(), group.view(), this::prepare).ifPresent(device::switchTo);
        }
    }

    /**
     * Switches a learner whose device has no headroom to another device, since it cannot become a
     * member and move. The replica must then be reloaded. Its former data is kept until it is a
     * member.
     */
    public boolean leaveFullDevice() {
        if (replica.learnState() == null
                || !replica.mayDrop()
                || replica.hasWritesInFlight()
                || !isQuiet()
                || device.space().hasHeadroom()) {
            return false;
        }
        Optional<ChunkDevice> other =
                placement
                        .insteadOfUnfit(group.id(), device.current(), group.view())
                        .filter(this::prepare);
        other.ifPresent(device::switchTo);
        return other.isPresent();
    }

    /**
     * Switches a replica that is out of sync from a slow or held-down device to another, as after a
     * failure. That waits for the away time, unless the device is draining or there is nothing to
     * copy. The replica must then be reloaded. Its former data is kept until it is a member.
     */
    public boolean leaveSlowDevice() {
        Slowness slowness = environment.faults().slowness();
        NodeRecord node = group.view().nodes().get(environment.self().node());
        boolean isDue =
                slowness.overdue().contains(device.id())
                        || (node != null && node.isDraining(device.id()))
                        || replica.lastSequence() == 0;
        if (!slowness.avoids(environment.self().node(), device.id())
                || !isDue
                || replica.hasWritesInFlight()
                || !isQuiet()) {
            return false;
        }
        Optional<ChunkDevice> other =
                placement
                        .insteadOfSlow(group.id(), device.current(), group.view())
                        .filter(this::prepare);
        other.ifPresent(device::switchTo);
        return other.isPresent();
    }

    /**
     * Whether the replica has nothing yet, and its device is not of its pool's class. It must not
     * catch up there.
     */
    public boolean isEmptyOnWrongClass() {
        return replica.lastSequence() == 0
                && replica.learnState() == null
                && !placement.isOfClass(group.id(), device.current(), group.view());
    }

    /**
     * Switches such a replica to a device of its pool's class, if there is one. It must then be
     * reloaded.
     */
    public boolean leaveWrongClass() {
        if (!isEmptyOnWrongClass() || replica.hasWritesInFlight() || !isQuiet()) {
            return false;
        }
        Optional<ChunkDevice> other =
                placement
                        .insteadOfUnfit(group.id(), device.current(), group.view())
                        .filter(this::prepare);
        other.ifPresent(device::switchTo);
        return other.isPresent();
    }

    /**
     * @param config null if the pool is deleted, or before the first view
     * @param isUnneeded whether this node has deleted its replica
     */
    public void onTick(@Nullable PgConfig config, boolean isUnneeded, long nowNanos) {
        boolean isDeleted = group.view().isPoolDeleted(group.id().pool());
        if (move != null) {
            if (isDeleted) {
                move.end("its pool is deleted");
            }
            move.onTick(nowNanos);
            move = move.hasEnded() ? null : move;
        }
        ChunkDevice stale = stale();
        // After a failure, the group may be loaded from one of the other devices.
        boolean isSuperseded =
                !hasFailed(device) && (isUnneeded || (config != null && isNamed(config)));
        if (stale != null
                && move == null
                && (isDeleted || isSuperseded)
                && isQuiet()
                && !(device.hasFormerReads() && environment.rules().has(Rule.MOVE_AFTER_READS))
                && !group.view().recovery().isOpen()
                && nowNanos - nextDropNanos >= 0) {
            drop(stale);
        }
    }

    /**
     * Whether this process is a member with the current device. That has every acknowledged write,
     * and only this process can make the configuration name another.
     */
    private boolean isNamed(PgConfig config) {
        Member self = config.members().get(environment.self().node());
        return self != null
                && config.isMember(environment.self())
                && self.device().equals(device.id());
    }

    private @Nullable ChunkDevice stale() {
        for (ChunkDevice holder : placement.holders(group.id())) {
            if (!holder.equals(device.current()) && !hasFailed(holder)) {
                return holder;
            }
        }
        return null;
    }

    private static boolean hasFailed(ChunkDevice holder) {
        return holder.failure().isPresent();
    }

    private void drop(ChunkDevice stale) {
        LOG.debug("{}: deleting the stale replica on device {}", group.id(), stale.id());
        isDropping = true;
        stale.write(
                List.of(new StoreOp.DropGroup(group.id())),
                group.shard(),
                result -> {
                    isDropping = false;
                    if (result instanceof WriteResult.Durable) {
                        placement.noteDropped(group.id(), stale);
                    } else {
                        nextDropNanos =
                                environment.clock().nanos() + environment.settings().resendNanos();
                    }
                });
    }

    /** Whether no move is in progress, and no other working device has data of the group. */
    public boolean isSettled() {
        return !isMoving() && stale() == null;
    }

    public boolean isMoving() {
        return move != null && !move.hasEnded();
    }

    /** Whether no write to another device is in flight, so that the group may be loaded from it. */
    public boolean isQuiet() {
        return !isDropping && device.isQuiet();
    }
}
