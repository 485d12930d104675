package io.ashlar.node.configuration;

import java.time.Duration;

/** The key {@code warmUpSeconds}: the longest warm-up after a start (ADR 44). */
final class WarmUpLimit {
    private static final int SECONDS_MAX = 600;
    private static final int SECONDS_DEFAULT = 120;

    /** A smaller heap is that of a development cluster, and has no room for a scratch cluster. */
    private static final long HEAP_BYTES_MIN = 2L << 30;

    private WarmUpLimit() {}

    static Duration read(Section top, boolean isWitness) {
        int seconds =
                top.integer(
                        "warmUpSeconds",
                        0,
                        SECONDS_MAX,
                        defaultFor(Runtime.getRuntime().maxMemory()));
        return Duration.ofSeconds(isWitness ? 0 : seconds);
    }

    static int defaultFor(long heapBytes) {
        return heapBytes >= HEAP_BYTES_MIN ? SECONDS_DEFAULT : 0;
    }
}
