package io.ashlar.cli.bench;

import java.util.Arrays;

/** The distribution of a workload's latencies. Percentiles are by nearest rank. */
record Latency(
        double meanMillis,
        double p50Millis,
        double p90Millis,
        double p99Millis,
        double p999Millis,
        double maxMillis) {
    private static final double NANOS_PER_MILLI = 1e6;

    /** Sorts the array, which must not be empty. */
    static Latency of(long[] nanos) {
        Arrays.sort(nanos);
        return new Latency(
                Arrays.stream(nanos).average().orElseThrow() / NANOS_PER_MILLI,
                at(nanos, 500),
                at(nanos, 900),
                at(nanos, 990),
                at(nanos, 999),
                at(nanos, 1000));
    }

    private static double at(long[] sorted, long perMille) {
        return sorted[(int) Math.ceilDiv(sorted.length * perMille, 1000) - 1] / NANOS_PER_MILLI;
    }
}
