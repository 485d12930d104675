package io.ashlar.node.configuration;

/** The key {@code eventLoops}: the number of threads that run the I/O path (ADR 24). */
final class EventLoopCount {
    private static final int MAX = 64;
    private static final int DEFAULT_MAX = 16;

    private EventLoopCount() {}

    static int read(Section top, boolean isWitness) {
        return top.integer(
                "eventLoops",
                1,
                MAX,
                isWitness ? 1 : defaultFor(Runtime.getRuntime().availableProcessors()));
    }

    /** Half of the cores, because the devices' threads need the other half. */
    static int defaultFor(int cores) {
        return Math.clamp(cores / 2, 1, DEFAULT_MAX);
    }
}
