package io.ashlar.volume.statistics;

import java.util.concurrent.TimeUnit;

/**
 * Logarithmic latency buckets in microseconds, eight per doubling, so that a bucket's midpoint is
 * within 7 % of its values. The last bucket holds everything from one minute up. HdrHistogram uses
 * the same scheme, but even at its lowest precision needs ten times these 1.5 KiB, and costs more
 * per sample.
 */
public final class LatencyBuckets {
    public static final int COUNT = 192;

    private static final int SUB_BITS = 3;
    private static final int SUB = 1 << SUB_BITS;

    private LatencyBuckets() {}

    /** Returns the bucket for a latency. */
    public static int of(long nanos) {
        long micros = Math.max(0, nanos) / 1_000;
        if (micros < SUB) {
            return (int) micros;
        }
        int shift = Long.SIZE - 1 - SUB_BITS - Long.numberOfLeadingZeros(micros);
        return (int) Math.min(COUNT - 1, (long) SUB * shift + (micros >>> shift));
    }

    /** Returns a bucket's lower bound, in nanoseconds. */
    public static long floorNanos(int bucket) {
        if (bucket < SUB) {
            return TimeUnit.MICROSECONDS.toNanos(bucket);
        }
        int shift = bucket / SUB - 1;
        return TimeUnit.MICROSECONDS.toNanos((long) (SUB + bucket % SUB) << shift);
    }

    /** Returns a bucket's midpoint, in nanoseconds. */
    public static long middleNanos(int bucket) {
        return (floorNanos(bucket) + floorNanos(bucket + 1)) / 2;
    }
}
