package io.ashlar.common;

import java.util.List;
import java.util.stream.IntStream;

/** A placement group: pool number and index in the pool, {@code 0 <= index < pgCount}. */
public record PgId(int pool, int index) implements Comparable<PgId> {
    public PgId {
        Check.argument(pool > 0 && index >= 0, "placement group %s.%s", pool, index);
    }

    /**
     * The group from which this one was split off, if it was: the index without its highest bit.
     * Group 0 is its own parent.
     */
    public PgId parent() {
        return new PgId(pool, index - Integer.highestOneBit(index));
    }

    /** The groups that are split off this one when its pool grows from one count to another. */
    public List<PgId> children(int fromCount, int toCount) {
        return IntStream.iterate(index + fromCount, i -> i < toCount, i -> i + fromCount)
                .mapToObj(i -> new PgId(pool, i))
                .toList();
    }

    @Override
    public int compareTo(PgId other) {
        int byPool = Integer.compare(pool, other.pool);
        return byPool != 0 ? byPool : Integer.compare(index, other.index);
    }

    @Override
    public String toString() {
        return pool + "." + index;
    }
}
