package io.ashlar.replication.group.primary;

/**
 * Measures how long a device has had a write outstanding without completing any. A hung device may
 * never report an error. Time is accumulated in steps, so that a pause of this process does not
 * count. Owned by the group's shard.
 */
final class HungDeviceDetector {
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

    boolean isHung() {
        return nanos > NANOS_MAX;
    }
}
