package io.ashlar.replication.group;

import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.group.device.ReplicaLocation;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.secondary.Follower;
import io.ashlar.replication.group.secondary.Learning;
import io.ashlar.replication.group.shared.GroupEnvironment;

/**
 * Prepares the replica of a target that is not a member, and asks the primary for a catch-up. Owned
 * by the group's shard.
 */
final class Joining {
    private final GroupContext context;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final Follower follower;
    private final Learning learning;
    private final ReplicaLocation location;
    private final ReplicaRemoval removal;
    private long joinedNanos;

    Joining(
            GroupContext context,
            Follower follower,
            ReplicaLocation location,
            ReplicaRemoval removal) {
        this.context = context;
        this.environment = context.environment();
        this.replica = context.replica();
        this.follower = follower;
        this.learning = follower.learning();
        this.location = location;
        this.removal = removal;
        this.joinedNanos = environment.clock().nanos() - environment.settings().joinNanos();
    }

    /** Sends a join request if one is due. Call it on each tick. */
    void join(PgConfig current, long now) {
        // The request describes the log in memory, and the device may still refuse a queued write.
        if (learning.isActive(now)
                || replica.hasWritesInFlight()
                || now - joinedNanos < environment.settings().joinNanos()
                || !recoverReplica()) {
            return;
        }
        joinedNanos = now;
        if (removal.isDropped()) {
            location.placeAnew();
        }
        if (location.leaveSlowDevice()
                || location.leaveWrongClass()
                || (learning.lacksSpace() && location.leaveFullDevice())) {
            follower.onDeviceSwitched();
            replica.onDeviceSwitched();
            return;
        }

        if (location.isEmptyOnWrongClass()
                || learning.waitsForSpace(now)
                || environment
                        .faults()
                        .keepsOut(
                                context.id(),
                                environment.self(),
                                replica.device().id(),
                                learning.resumes())
                || environment
                        .joinDelay()
                        .delays(environment.faults().endsWarmUp(context.view(), current))) {
            return;
        }
        environment.transport().send(Lane.DATA, current.primary(), learning.joinRequest(current));
    }

    /** Whether the replica accepts writes. After a failure it is reloaded from its device first. */
    private boolean recoverReplica() {
        if (replica.failure() == null) {
            return true;
        }
        follower.stop();
        if (location.leaveFullDevice()) {
            learning.forgetJoins();
        }
        return replica.recover();
    }
}
