package io.ashlar.volume.statistics;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * This process's I/O counters as the owner of one volume, since it started. Only the volume shard
 * writes them, so no lock or fence is needed. Any thread may read them, and may see a command
 * partially counted.
 */
public final class IoStatistics {
    /** Layout for each kind: the buckets, then these three. */
    private static final int BYTES = LatencyBuckets.COUNT;

    private static final int NANOS = BYTES + 1;
    private static final int ERRORS = NANOS + 1;
    private static final int STRIDE = ERRORS + 1;
    private static final IoKind[] KINDS = IoKind.values();
    private static final int DEPTH = KINDS.length * STRIDE;
    private static final int IDLE = DEPTH + 1;
    private static final int IDLE_SINCE = IDLE + 1;

    private final AtomicLongArray sums = new AtomicLongArray(IDLE_SINCE + 1);

    /** Counts a completed command, with the latency of its first part. */
    public void onCommand(IoKind kind, long nanos) {
        int base = kind.ordinal() * STRIDE;
        add(base + LatencyBuckets.of(nanos), 1);
        add(base + NANOS, nanos);
    }

    /** Counts bytes read or written. */
    public void onData(IoKind kind, int bytes) {
        add(kind.ordinal() * STRIDE + BYTES, bytes);
    }

    /** Counts a read or write that failed because no replica was intact. */
    public void onError(IoKind kind) {
        add(kind.ordinal() * STRIDE + ERRORS, 1);
    }

    /** Records the current number of parts at the owner. */
    public void onDepth(int parts) {
        sums.setOpaque(DEPTH, parts);
    }

    /**
     * Records the start or end of an idle period. Losing ownership ends it too.
     *
     * @param nanos the process's clock, never 0
     */
    public void onIdle(boolean isIdle, long nanos) {
        long since = sums.getPlain(IDLE_SINCE);
        if (since != 0) {
            add(IDLE, nanos - since);
        }
        sums.setOpaque(IDLE_SINCE, isIdle ? nanos : 0);
    }

    /**
     * Returns the cumulative totals. Only for the writing thread.
     *
     * @param nanos as in {@link #onIdle}
     */
    public VolumeTotals totals(long nanos) {
        long since = sums.getPlain(IDLE_SINCE);
        IoSample sample = sample();
        return new VolumeTotals(
                VolumeTotals.Work.of(sample.of(IoKind.READ), errors(IoKind.READ)),
                VolumeTotals.Work.of(sample.of(IoKind.WRITE), errors(IoKind.WRITE)),
                sums.getPlain(IDLE) + (since == 0 ? 0 : nanos - since));
    }

    private long errors(IoKind kind) {
        return sums.getPlain(kind.ordinal() * STRIDE + ERRORS);
    }

    private void add(int index, long more) {
        sums.setOpaque(index, sums.getPlain(index) + more);
    }

    /** Returns the cumulative sample. */
    public IoSample sample() {
        Map<IoKind, IoSample.Done> byKind = new EnumMap<>(IoKind.class);
        for (IoKind kind : KINDS) {
            int base = kind.ordinal() * STRIDE;
            SortedMap<Integer, Long> buckets = new TreeMap<>();
            for (int i = 0; i < LatencyBuckets.COUNT; i++) {
                long count = sums.getOpaque(base + i);
                if (count != 0) {
                    buckets.put(i, count);
                }
            }
            byKind.put(
                    kind,
                    new IoSample.Done(
                            sums.getOpaque(base + BYTES),
                            sums.getOpaque(base + NANOS),
                            Collections.unmodifiableSortedMap(buckets)));
        }
        return new IoSample((int) sums.getOpaque(DEPTH), Collections.unmodifiableMap(byKind));
    }
}
