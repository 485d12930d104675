package io.ashlar.benchmarks;

import java.util.Arrays;

/** Records every request's latency. Thread-safe. */
final class Latencies {
    private static final double NANOS_PER_MICRO = 1e3;

    private long[] nanos = new long[1 << 16];
    private int count;

    synchronized void add(long taken) {
        if (count == nanos.length) {
            nanos = Arrays.copyOf(nanos, 2 * count);
        }
        nanos[count++] = taken;
    }

    synchronized int count() {
        return count;
    }

    synchronized void clear() {
        count = 0;
    }

    /** The latency at a quantile, in microseconds. */
    synchronized double micros(double part) {
        Arrays.sort(nanos, 0, count);
        return count == 0 ? 0 : nanos[(int) (part * (count - 1))] / NANOS_PER_MICRO;
    }
}
