package io.ashlar.control.contents;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.replication.ChunkChanges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the changed blocks of chunks into one page of volume extents. */
final class ExtentList {
    private static final String DATA = "data";
    private static final String ZERO = "zero";

    private final long from;
    private final long end;
    private final int max;
    private final List<Schemas.Extent> extents = new ArrayList<>();

    /** Where the next page begins, once this one is full. */
    private @Nullable Long next;

    /**
     * @param from the page's first byte
     * @param end the volume's size
     * @param max extents per page
     */
    ExtentList(long from, long end, int max) {
        this.from = from;
        this.end = end;
        this.max = max;
    }

    /** Adds a chunk; call in ascending order. */
    void add(long offset, int bytes, ChunkChanges chunk) {
        BitSet changed = (BitSet) chunk.data().clone();
        changed.or(chunk.zeros());
        int blocks = bytes / Sizes.BLOCK_BYTES;
        for (int block = changed.nextSetBit(0); block >= 0 && block < blocks; ) {
            BitSet kind = chunk.data().get(block) ? chunk.data() : chunk.zeros();
            int after = kind.nextClearBit(block);
            add(
                    offset + (long) block * Sizes.BLOCK_BYTES,
                    offset + (long) after * Sizes.BLOCK_BYTES,
                    kind == chunk.data() ? DATA : ZERO);
            block = changed.nextSetBit(after);
        }
    }

    private void add(long start, long stop, String kind) {
        long first = Math.max(start, from);
        long last = Math.min(stop, end);
        if (first >= last || next != null) {
            return;
        }
        Schemas.Extent former = extents.isEmpty() ? null : extents.getLast();
        if (former != null
                && former.kind().equals(kind)
                && former.offset() + former.length() == first) {
            extents.removeLast();
            extents.add(new Schemas.Extent(former.offset(), last - former.offset(), kind));
        } else if (extents.size() == max) {
            next = first;
        } else {
            extents.add(new Schemas.Extent(first, last - first, kind));
        }
    }

    /**
     * @param looked the offset up to which the volume was scanned
     */
    Schemas.Extents page(long looked) {
        return new Schemas.Extents(
                extents, next != null ? next : looked < end ? looked : null, null, null);
    }
}
