package io.ashlar.replication.group;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.group.device.ReplicaLocation;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.secondary.Follower;
import io.ashlar.replication.group.shared.GroupEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the local replica of a group that this node has left, or whose pool was deleted. Confined
 * to the group's shard.
 *
 * <p>This is safe because the view includes this process's registration, so it is newer than any
 * membership of a previous process, and the node can rejoin only by a new catch-up (see {@link
 * PgConfig#targetsIndex}). Deletion is irreversible, so it still waits for a read index first.
 */
final class ReplicaRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRemoval.class);

    private final PgId pg;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Shard shard;
    private final Replica replica;
    private final Follower follower;
    private final ReplicaLocation location;
    private boolean mayHold = true;
    private boolean isDropped;
    private boolean isAwaitingReadIndex;
    private long requestedNanos;

    ReplicaRemoval(GroupContext group, Follower follower, ReplicaLocation location) {
        this.location = location;
        this.pg = group.id();
        this.group = group;
        this.environment = group.environment();
        this.shard = group.shard();
        this.replica = group.replica();
        this.follower = follower;
        this.requestedNanos =
                group.environment().clock().nanos() - group.environment().settings().joinNanos();
    }

    /** Records that the group may write to the device again. */
    void markInUse() {
        mayHold = true;
        isDropped = false;
        location.markInUse();
    }

    /** Whether the device has confirmed the deletion. */
    boolean isDropped() {
        return isDropped;
    }

    /** Whether this node has no data of the group; for the simulation. */
    boolean isEmpty() {
        return !mayHold;
    }

    void onTick(ControlState view, long nowNanos) {
        if (!mayHold
                || isAwaitingReadIndex
                || nowNanos - requestedNanos < environment.settings().joinNanos()
                || !replica.mayDrop()
                || !isUnneeded(view)) {
            return;
        }
        requestedNanos = nowNanos;
        isAwaitingReadIndex = true;
        environment
                .metadata()
                .readBarrier(
                        shard,
                        index -> {
                            isAwaitingReadIndex = false;
                            if (index >= 0
                                    && replica.mayDrop()
                                    && isUnneeded(environment.metadata().state())) {
                                drop();
                            }
                        });
    }

    private boolean isUnneeded(ControlState state) {
        PgConfig config = state.placementGroups().get(pg);
        Pool pool = state.pools().get(pg.pool());
        NodeId self = environment.self().node();
        if (state.recovery().isOpen()) {
            return false;
        }
        if (state.isPoolDeleted(pg.pool())) {
            return true;
        }
        if (group.isSplitIn(state)) {
            return false; // this instance is closed; the next one decides
        }
        return config != null
                && pool != null
                && !config.members().containsKey(self)
                && !config.targets().contains(self)
                && config.isWhole(pool)
                && !state.damageOf(pg).hasDifferences();
    }

    private void drop() {
        LOG.debug("{}: healthy without this node; deleting the local replica", pg);
        mayHold = false;
        environment.counters().dropped.increment();
        follower.stop();
        follower.learning().forgetJoins();
        replica.drop(stored -> {
            mayHold |= !stored;
            isDropped = !mayHold;
            if (isDropped) {
                location.onDropped();
            }
        });
    }
}
