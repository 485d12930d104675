package io.ashlar.replication.group.lead;

/**
 * For how long a device has stored nothing although it should: it hangs, and may do so for ever
 * without an error. Counts only time in which this process runs, in steps. Owned by the group's
 * shard.
 */
final class HungDeviceDetector {
    /** Longer than any disk that works takes for a write, however many wait. */
    private static final long NANOS_MAX = 10_000_000_000L;

    private long nanos;

    /**
     * Looks again.
     *
     * @param isWaitedFor whether it has not stored what others have
     * @param stepNanos since it was looked at last, if this process ran meanwhile
     */
    void look(boolean isWaitedFor, long stepNanos) {
        nanos = isWaitedFor ? nanos + stepNanos : 0;
    }

    /** It has stored something. */
    void end() {
        nanos = 0;
    }

    boolean isTooLong() {
        return nanos > NANOS_MAX;
    }
}
