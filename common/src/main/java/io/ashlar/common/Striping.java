package io.ashlar.common;

/**
 * Maps the chunks of a pool's volumes to its placement groups (ADR 32). Consecutive chunks are in
 * consecutive groups, starting at a group that follows from the volume's <em>base</em>.
 *
 * <p>When the number of groups is doubled, group {@code g} keeps some of its chunks, and the rest
 * go to group {@code g + count}. Which ones follows from the group and the chunk's index alone, so
 * a device needs no volume records to split a group, and a clone's chunks stay with its parent's.
 *
 * @param initial the number of groups with which the pool was created; bases are below it
 * @param count the number of groups now; both are powers of two
 */
public record Striping(int initial, int count) {
    /** Spreads the bases over the groups that splits add. Odd, so that it spreads them evenly. */
    private static final long SPREAD = 0x9E3779B1L;

    public Striping {
        Check.argument(
                initial > 0
                        && Integer.bitCount(initial) == 1
                        && count >= initial
                        && Integer.bitCount(count) == 1,
                "%s groups, initially %s",
                count,
                initial);
    }

    /** The striping of a new pool. */
    public static Striping of(int count) {
        return new Striping(count, count);
    }

    public Striping withCount(int groups) {
        return new Striping(initial, groups);
    }

    public boolean isSplit() {
        return count > initial;
    }

    /** The group of a volume's chunk. */
    public int groupOf(int base, long chunk) {
        return (int) ((base + initial * (base * SPREAD) + chunk) & (count - 1));
    }

    /** A volume's first chunk in a group; the others follow at intervals of {@link #count}. */
    public int firstChunk(int base, int group) {
        return (group - groupOf(base, 0)) & (count - 1);
    }

    /** The base of a volume that has this chunk in this group, at any number of groups. */
    public int baseOf(int group, long chunk) {
        return (int) ((group - chunk) & (initial - 1));
    }

    /** The group of a chunk that is in {@code group} at another number of groups. */
    public PgId regroup(PgId group, long chunk) {
        int index = groupOf(baseOf(group.index(), chunk), chunk);
        return index == group.index() ? group : new PgId(group.pool(), index);
    }

    /** Whether a chunk that this group or one of its ancestors has stored is still the group's. */
    public boolean holds(PgId group, long chunk) {
        return groupOf(baseOf(group.index(), chunk), chunk) == group.index();
    }
}
