package io.ashlar.replication;

import io.ashlar.common.Check;

/**
 * The rate and schedule of scrubs on a primary. Bytes count one replica; every member reads that
 * much. Times are in nanoseconds.
 *
 * @param lightNanos the interval of light scrubs, which check that every chunk exists, and compare
 *     a different sample of it each time
 * @param deepNanos the interval of deep scrubs, which compare every block
 * @param retryNanos the delay after an incomplete pass
 * @param bytesPerSecond the lowest rate of scheduled scrubs, per device
 * @param bytesPerSecondMax the lowest rate of requested scrubs while hosts are waiting, per device
 * @param patienceNanos the timeout for a member's reply, which aborts the pass
 * @param pieceBytes the range that one step locks and compares; a multiple of 4096
 * @param passesMax the limit of concurrent scheduled passes per device, and that of requested ones
 */
public record ScrubSettings(
        long lightNanos,
        long deepNanos,
        long retryNanos,
        long bytesPerSecond,
        long bytesPerSecondMax,
        long patienceNanos,
        int pieceBytes,
        int passesMax) {
    private static final long SECOND = 1_000_000_000L;
    private static final long DAY = 24 * 3600 * SECOND;

    public ScrubSettings {
        Check.argument(
                pieceBytes >= 4096 && pieceBytes % 4096 == 0 && pieceBytes <= 1 << 20,
                "pieces of %s bytes",
                pieceBytes);
        Check.argument(
                bytesPerSecond > 0 && bytesPerSecondMax >= bytesPerSecond && passesMax > 0,
                "%s bytes per second, at most %s, %s passes",
                bytesPerSecond,
                bytesPerSecondMax,
                passesMax);
    }

    /** A light scrub daily and a deep one weekly, at 8 MiB/s or more; 64 MiB/s on request. */
    public static final ScrubSettings DEFAULT =
            new ScrubSettings(DAY, 7 * DAY, 600 * SECOND, 8 << 20, 64 << 20, SECOND, 256 * 1024, 2);
}
