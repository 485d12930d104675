package io.ashlar.volume.statistics;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A volume's I/O statistics at its owner, cumulative or for an interval.
 *
 * @param queueDepth the parts queued or in flight at the owner at the end
 * @param byKind the completed commands, for every kind
 */
public record IoSample(int queueDepth, Map<IoKind, Done> byKind) {
    /** The empty sample. */
    public static final IoSample NONE = none();

    /**
     * The completed commands of one kind. A command is counted and timed by its first part; it has
     * more parts only if it crosses a 1 MiB boundary.
     *
     * @param bytes their total data
     * @param nanos their total latency at the owner
     * @param buckets the latency histogram ({@link LatencyBuckets}), without empty buckets
     */
    public record Done(long bytes, long nanos, SortedMap<Integer, Long> buckets) {
        static final Done NOTHING = new Done(0, 0, Collections.emptySortedMap());

        /** Returns the number of commands. */
        public long operations() {
            return buckets.values().stream().mapToLong(Long::longValue).sum();
        }

        /**
         * Returns a latency quantile in nanoseconds, with the precision of {@link LatencyBuckets},
         * or 0 if there were no commands.
         *
         * @param share above 0, at most 1
         */
        public long withinNanos(double share) {
            long wanted = (long) Math.ceil(share * operations());
            long seen = 0;
            for (Map.Entry<Integer, Long> bucket : buckets.entrySet()) {
                seen += bucket.getValue();
                if (seen >= wanted) {
                    return LatencyBuckets.middleNanos(bucket.getKey());
                }
            }
            return 0;
        }

        public Done plus(Done other) {
            return combined(other, 1);
        }

        private Done combined(Done other, int sign) {
            SortedMap<Integer, Long> sums = new TreeMap<>(buckets);
            other.buckets.forEach((bucket, count) -> sums.merge(bucket, sign * count, Long::sum));
            sums.values().removeIf(count -> count == 0);
            return new Done(bytes + sign * other.bytes, nanos + sign * other.nanos, sums);
        }
    }

    public Done of(IoKind kind) {
        return byKind.getOrDefault(kind, Done.NOTHING);
    }

    /** Returns the difference from an earlier sample of the same process. */
    public IoSample since(IoSample earlier) {
        return new IoSample(queueDepth, combined(earlier, -1));
    }

    public IoSample plus(IoSample other) {
        return new IoSample(queueDepth + other.queueDepth, combined(other, 1));
    }

    private Map<IoKind, Done> combined(IoSample other, int sign) {
        Map<IoKind, Done> sums = new EnumMap<>(IoKind.class);
        for (IoKind kind : IoKind.values()) {
            sums.put(kind, of(kind).combined(other.of(kind), sign));
        }
        return sums;
    }

    private static IoSample none() {
        Map<IoKind, Done> nothing = new EnumMap<>(IoKind.class);
        for (IoKind kind : IoKind.values()) {
            nothing.put(kind, Done.NOTHING);
        }
        return new IoSample(0, Collections.unmodifiableMap(nothing));
    }
}
