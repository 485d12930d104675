package io.ashlar.systemtests.soak;

/**
 * What the soak records. A quantity has levelled off if its level in the last third of the run is
 * within its tolerance of that in the middle third. The first third fills caches and histories.
 */
enum Quantity {
    HEAP("heap after collection, MiB", false, 0.05, 2),
    RESIDENT("resident memory, MiB", false, 0.03, 0),
    DESCRIPTORS("file descriptors", false, 0, 10),
    THREADS("threads", false, 0, 4),
    INDEX("index, MiB", true, 0.15, 4),
    RAFT_LOG("Raft log, MiB", true, 0.15, 4),
    CONTROL_STATE("control state, KiB", false, 0.05, 4),
    MEDIAN_LATENCY("median latency, ms", false, 0.3, 0),
    P99_LATENCY("p99 latency, ms", false, 1, 0);

    final String title;

    /** Compaction makes it rise and fall, so its level is the maximum, and not the median. */
    final boolean isCompacted;

    final double relativeTolerance;
    final double absoluteTolerance;

    Quantity(
            String title, boolean isCompacted, double relativeTolerance, double absoluteTolerance) {
        this.title = title;
        this.isCompacted = isCompacted;
        this.relativeTolerance = relativeTolerance;
        this.absoluteTolerance = absoluteTolerance;
    }

    boolean isLatency() {
        return this == MEDIAN_LATENCY || this == P99_LATENCY;
    }
}
