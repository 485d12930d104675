package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import java.util.Comparator;

/**
 * An item of a group's change record, which lists the ranges of entries that have left the log.
 *
 * @param sequence of the newest such entry with exactly this range
 */
public record ChangedRange(BlockRange range, long sequence) {
    /** The order in which a device lists ranges. */
    public static final Comparator<BlockRange> ORDER =
            Comparator.comparing(BlockRange::chunk)
                    .thenComparingInt(BlockRange::first)
                    .thenComparingInt(BlockRange::count);
}
