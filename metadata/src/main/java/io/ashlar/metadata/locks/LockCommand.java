package io.ashlar.metadata.locks;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import java.util.Optional;
import java.util.SortedMap;

/** The commands about locks. A field {@code millis} is the proposer's wall clock. */
public sealed interface LockCommand extends Command {
    /** Locks a snapshot, or extends its lock. */
    record LockSnapshot(VolumeId volume, long layer, long millis, long untilMillis)
            implements LockCommand {}

    /** Takes snapshots that are locked from the start, for at most the cluster's maximum. */
    record TakeLocked(SnapshotCommand.TakeSnapshots snapshots, long seconds)
            implements LockCommand {}

    /**
     * Does one run of a locking schedule, and records it. It chooses a free name, so that no other
     * snapshot can take the place of the schedule's.
     *
     * @param held the access epochs at which the owners hold, of all its volumes that can take a
     *     snapshot
     */
    record RunSchedule(
            String schedule,
            long expectedDoneMillis,
            long dueMillis,
            long millis,
            SortedMap<VolumeId, Long> held)
            implements LockCommand {}

    /** Also raises the time in the trash to its minimum. */
    record SetLock(LockSettings settings) implements LockCommand {}

    /** Queues a change that the cluster lock delays. The result's value is its id. */
    record DelayChange(Command change, long millis) implements LockCommand {
        public DelayChange {
            Command.checkIsNoRequest(change);
        }
    }

    record CancelChange(long id) implements LockCommand {}

    /**
     * The result's value is the number of votes that are still missing.
     *
     * @param volume empty for all locks
     */
    record VoteRelease(NodeId node, Optional<VolumeId> volume, long millis)
            implements LockCommand {}

    /**
     * Ends the expired locks, and applies the changes that are due. Only the control loop submits
     * it.
     */
    record AdvanceLockClock(long expectedMillis, long elapsedMillis) implements LockCommand {}
}
