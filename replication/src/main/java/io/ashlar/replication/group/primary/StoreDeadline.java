package io.ashlar.replication.group.primary;

/**
 * Measures for how long a member has stored nothing while it lacks an entry that another has. After
 * the deadline it is removed like a failed one, also below the pool's minimum, where {@link
 * HungMembers} removes none. Time is accumulated in steps, so that a pause of this process does not
 * count. Owned by the group's shard.
 */
final class StoreDeadline {
    /** Longer than the write latency of any working disk, at any queue depth. */
    private static final long NANOS_MAX = 10_000_000_000L;

    private long nanos;

    /**
     * Advances the timer, or resets it if nothing is outstanding.
     *
     * @param isWaitedFor whether the device lacks an entry that another member has stored
     * @param stepNanos the running time of this process since the last call
     */
    void advance(boolean isWaitedFor, long stepNanos) {
        nanos = isWaitedFor ? nanos + stepNanos : 0;
    }

    /** Resets the timer after a completed write. */
    void reset() {
        nanos = 0;
    }

    boolean hasPassed() {
        return nanos > NANOS_MAX;
    }
}
