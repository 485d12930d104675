package io.ashlar.systemtests.soak;

/**
 * What the soak records. A quantity has levelled off if its level in the last third of the run is
 * within its tolerance of that in the middle third. The first third fills caches and histories.
 */
enum Quantity {
    HEAP("heap after collection, MiB", 0.25, 0.05, 2),
    RESIDENT("resident memory, MiB", 0.5, 0.03, 0),
    DESCRIPTORS("file descriptors", 0.5, 0, 10),
    THREADS("threads", 0.5, 0, 4),
    INDEX("index, MiB", 1, 0.15, 4),
    RAFT_LOG("Raft log, MiB", 1, 0.15, 1),
    CONTROL_STATE("control state, KiB", 0.5, 0.05, 4),
    MEDIAN_LATENCY("median latency, ms", 0.5, 0.3, 0),
    P99_LATENCY("p99 latency, ms", 0.5, 1, 0);

    final String title;

    /**
     * The quantile of the samples that is its level: the maximum of files that compaction shrinks,
     * and a low one of the heap, which also has the buffers of transfers.
     */
    final double quantile;

    final double relativeTolerance;
    final double absoluteTolerance;

    Quantity(String title, double quantile, double relativeTolerance, double absoluteTolerance) {
        this.title = title;
        this.quantile = quantile;
        this.relativeTolerance = relativeTolerance;
        this.absoluteTolerance = absoluteTolerance;
    }

    boolean isLatency() {
        return this == MEDIAN_LATENCY || this == P99_LATENCY;
    }
}
