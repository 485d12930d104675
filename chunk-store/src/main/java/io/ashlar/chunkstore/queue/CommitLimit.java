package io.ashlar.chunkstore.queue;

/**
 * The size of a commit that small writes may have to wait for (ADR 26). It follows the disk: such a
 * commit takes {@link #OVERHEADS} times as long as a small one on the idle disk, so that the fixed
 * cost of commits takes a bounded share of the disk's time. Not thread-safe.
 */
final class CommitLimit {
    static final long BYTES_MIN = 256 << 10;
    static final long BYTES_MAX = 4L << 20;

    private static final int OVERHEADS = 10;

    /** On a disk without large commits, each slower one raises the fixed cost by this fraction. */
    private static final double OVERHEAD_RISE = 1.0 / 32;

    /** For this long after a large commit, the disk counts as busy. */
    private static final long BUSY_NANOS = 1_000_000_000L;

    /**
     * On a busy disk, commits are also slow because of their predecessors, so the fixed cost must
     * not follow them: larger commits would raise it further. It doubles in about this much time.
     */
    private static final double BUSY_DOUBLING_NANOS = 600e9;

    /** The rate is a moving average over about this many commits. */
    private static final int COMMITS_AVERAGED = 8;

    private double overheadNanos = Double.MAX_VALUE;

    /** Of large commits, including their fixed cost; 0 before the first. */
    private double bytesPerNano;

    private long largeNanos;

    /** Records a commit that was fsynced. */
    void onCommit(long bytes, long nanos, long nowNanos) {
        long took = Math.max(1, nanos);
        boolean isLarge = bytes >= BYTES_MIN / 2;
        if (isLarge) {
            largeNanos = nowNanos;
        }
        boolean isBusy = isLarge || (bytesPerNano > 0 && nowNanos - largeNanos < BUSY_NANOS);
        double rise = isBusy ? took / BUSY_DOUBLING_NANOS : OVERHEAD_RISE;
        overheadNanos = Math.min(took, overheadNanos * (1 + rise));
        if (isLarge) {
            double rate = (double) bytes / took;
            bytesPerNano += (rate - bytesPerNano) / (bytesPerNano == 0 ? 1 : COMMITS_AVERAGED);
        }
    }

    long bytes() {
        return (long) Math.clamp(bytesPerNano * overheadNanos * OVERHEADS, BYTES_MIN, BYTES_MAX);
    }
}
