package io.ashlar.chunkstore.queue;

/**
 * The size of a commit that small writes may have to wait for (ADR 26). It follows the disk: such a
 * commit takes {@link #OVERHEADS} times as long as the fastest recent one, so that the fixed cost
 * of commits takes a bounded share of the disk's time. Not thread-safe.
 */
final class CommitLimit {
    static final long BYTES_MIN = 256 << 10;
    static final long BYTES_MAX = 4L << 20;

    private static final int OVERHEADS = 10;

    /** Each slower commit raises the estimate of the fixed cost by this fraction. */
    private static final double OVERHEAD_RISE = 1.0 / 32;

    /** The rate is a moving average over about this many commits. */
    private static final int COMMITS_AVERAGED = 8;

    private double overheadNanos = Double.MAX_VALUE;

    /** Of large commits, including their fixed cost; 0 before the first. */
    private double bytesPerNano;

    /** Records a commit that was fsynced. */
    void onCommit(long bytes, long nanos) {
        long took = Math.max(1, nanos);
        overheadNanos = Math.min(took, overheadNanos * (1 + OVERHEAD_RISE));
        if (bytes >= BYTES_MIN / 2) {
            double rate = (double) bytes / took;
            bytesPerNano += (rate - bytesPerNano) / (bytesPerNano == 0 ? 1 : COMMITS_AVERAGED);
        }
    }

    long bytes() {
        return (long) Math.clamp(bytesPerNano * overheadNanos * OVERHEADS, BYTES_MIN, BYTES_MAX);
    }
}
