package io.ashlar.replication.latency;

import io.ashlar.common.data.DeviceClass;

/**
 * Decides whether one local device hangs. To prevent flapping, the verdict lasts until the device
 * has worked for a hold-down time, which doubles if it hangs again soon. Not thread-safe.
 */
final class HangVerdict {
    private static final long FLASH_LIMIT_NANOS = 1_000_000_000L;

    /** A hard disk may retry a sector, or spin up, for seconds. */
    private static final long HDD_LIMIT_NANOS = 5_000_000_000L;

    private static final long HOLD_DOWN_NANOS_MIN = 5_000_000_000L;

    private long limitNanos = FLASH_LIMIT_NANOS;
    private long stalledNanos;

    /** The remaining time in which it still counts as stalled. */
    private long lingerNanos;

    private long holdDownNanos = HOLD_DOWN_NANOS_MIN;
    private long holdDownLeftNanos;

    /** The remaining time in which a hang doubles the hold-down time. */
    private long relapseNanos;

    /**
     * @param reportedNanos for how long the device has made no progress, as it reports
     * @param stepNanos for how long this process has run since the last call, so that its pauses do
     *     not count
     */
    void advance(DeviceClass kind, long reportedNanos, long stepNanos) {
        limitNanos = kind == DeviceClass.HDD ? HDD_LIMIT_NANOS : FLASH_LIMIT_NANOS;
        stalledNanos = Math.min(reportedNanos, stalledNanos + stepNanos);
        // Disks that stalled together recover one by one. The last must not be mistaken for the
        // only stalled one.
        lingerNanos =
                stalledNanos >= limitNanos / 2
                        ? limitNanos / 2
                        : Math.max(0, lingerNanos - stepNanos);
        if (isHung() && !isHeldDown()) {
            holdDownNanos =
                    relapseNanos > 0
                            ? Math.min(2 * holdDownNanos, Verdicts.HOLD_DOWN_NANOS_MAX)
                            : HOLD_DOWN_NANOS_MIN;
        }
        if (isHung()) {
            holdDownLeftNanos = holdDownNanos;
            relapseNanos = Verdicts.RELAPSE_NANOS;
        } else if (!isHeldDown()) {
            relapseNanos = Math.max(0, relapseNanos - stepNanos);
        } else if (!isStalled()) {
            holdDownLeftNanos -= stepNanos;
        }
    }

    long stalledNanos() {
        return stalledNanos;
    }

    boolean isStalled() {
        return lingerNanos > 0;
    }

    boolean isHung() {
        return stalledNanos >= limitNanos;
    }

    boolean isHeldDown() {
        return holdDownLeftNanos > 0;
    }
}
