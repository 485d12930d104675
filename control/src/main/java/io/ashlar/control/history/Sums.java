package io.ashlar.control.history;

import java.util.Arrays;
import java.util.List;

/**
 * The samples of a series over some minutes. All values are sums over those minutes, so longer
 * steps are made by addition. The layout is stored and sent to other nodes: only append to it.
 *
 * <pre>
 * I/O        minutes; commands, KiB and microseconds of reads; the same of writes
 * capacity   minutes; used KiB; KiB of capacity
 * </pre>
 *
 * @param values without trailing zeros
 */
public record Sums(List<Long> values) {
    static final int READS = 1;
    static final int WRITES = 4;

    /** These three are relative to {@link #READS} or {@link #WRITES}. */
    static final int COMMANDS = 0;

    static final int KIB = 1;
    static final int MICROS = 2;

    static final int USED_KIB = 1;
    static final int CAPACITY_KIB = 2;

    public Sums {
        int size = values.size();
        while (size > 0 && values.get(size - 1) == 0) {
            size--;
        }
        values = List.copyOf(values.subList(0, size));
    }

    public static Sums of(long... values) {
        return new Sums(Arrays.stream(values).boxed().toList());
    }

    public long minutes() {
        return get(0);
    }

    long get(int index) {
        return index < values.size() ? values.get(index) : 0;
    }

    public Sums plus(Sums other) {
        long[] sums = new long[Math.max(values.size(), other.values.size())];
        Arrays.setAll(sums, index -> get(index) + other.get(index));
        return of(sums);
    }

    /**
     * Of two records of the same step, the one that covers more minutes; this one if they are
     * equal.
     */
    public Sums orFuller(Sums other) {
        return other.minutes() > minutes() ? other : this;
    }
}
