package io.ashlar.common.trace;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The slowest steps of each of the last intervals. A step that is too fast to be kept costs two
 * volatile reads. Thread-safe.
 */
public final class SlowLog<T> {
    public static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);
    public static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** A step, its duration, and when it ended. */
    public record Entry<T>(T step, long nanos, long endNanos) {}

    private final int perInterval;
    private final PriorityQueue<Entry<T>> current =
            new PriorityQueue<>(Comparator.comparingLong(Entry::nanos));
    private final ArrayDeque<Entry<T>> earlier = new ArrayDeque<>();
    private volatile long thresholdNanos = -1;
    private volatile long intervalEndNanos;

    public SlowLog(int perInterval) {
        this.perInterval = perInterval;
    }

    /** Whether {@link #add} would keep such a step. */
    public boolean isSlow(long nanos, long nowNanos) {
        return nanos > thresholdNanos || nowNanos - intervalEndNanos >= 0;
    }

    public synchronized void add(T step, long nanos, long nowNanos) {
        if (current.isEmpty() || nowNanos - intervalEndNanos >= 0) {
            earlier.addAll(current);
            earlier.removeIf(entry -> nowNanos - entry.endNanos() > KEPT_NANOS);
            current.clear();
            intervalEndNanos = nowNanos + INTERVAL_NANOS;
        }
        current.add(new Entry<>(step, nanos, nowNanos));
        if (current.size() > perInterval) {
            current.remove();
        }
        thresholdNanos = current.size() < perInterval ? -1 : current.element().nanos();
    }

    public synchronized List<Entry<T>> entries(long nowNanos) {
        return Stream.concat(earlier.stream(), current.stream())
                .filter(entry -> nowNanos - entry.endNanos() <= KEPT_NANOS)
                .toList();
    }
}
