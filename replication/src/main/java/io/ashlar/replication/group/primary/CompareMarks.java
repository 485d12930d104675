package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.CompareMark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The valid COMPARE AND WRITE marks of a group's blocks (ADR 9). The newest log entry for a block
 * determines its marks, so a primary rebuilds this from its log and members store nothing else.
 * Marks whose entries have been truncated from the log are lost at the next change of primary.
 * Above {@value #MARKS_MAX} marks, the oldest chunk's marks are evicted. Without its mark, a
 * retried command is compared again. Marks survive a snapshot: changes to a layer older than a
 * mark's own do not affect it. Owned by the group's shard.
 */
final class CompareMarks {
    static final int MARKS_MAX = 1_024;

    /** A mark, and the layer that its command wrote to. */
    private record LayerMark(CompareMark mark, long layer) {}

    /** Keyed by the chunk's first-layer id, in insertion order, and then by offset. */
    private final LinkedHashMap<ChunkId, TreeMap<Integer, LayerMark>> byChunk =
            new LinkedHashMap<>();

    private int count;

    private CompareMarks() {}

    static CompareMarks none() {
        return new CompareMarks();
    }

    /**
     * Returns the marks that are valid at the end of a log.
     *
     * @param log in order, without gaps
     */
    static CompareMarks of(List<LogEntry> log) {
        CompareMarks marks = new CompareMarks();
        log.forEach(marks::onAppend);
        return marks;
    }

    /** Applies a newly appended entry. */
    void onAppend(LogEntry entry) {
        BlockRange range = entry.range();
        if (count > 0 && !range.chunk().isStripeMap()) {
            forget(range);
        }
        for (CompareMark mark : entry.marks()) {
            TreeMap<Integer, LayerMark> ofChunk =
                    byChunk.computeIfAbsent(place(range.chunk()), _ -> new TreeMap<>());
            LayerMark former = ofChunk.get(mark.offset());
            if (former == null || former.layer() <= range.chunk().layer()) {
                ofChunk.put(mark.offset(), new LayerMark(mark, range.chunk().layer()));
                count += former == null ? 1 : 0;
            }
        }
        while (count > MARKS_MAX) {
            count -= byChunk.pollFirstEntry().getValue().size();
        }
    }

    private void forget(BlockRange range) {
        TreeMap<Integer, LayerMark> ofChunk = byChunk.get(place(range.chunk()));
        if (ofChunk == null) {
            return;
        }
        int before = ofChunk.size();
        ofChunk.subMap(start(range), end(range))
                .values()
                .removeIf(left -> left.layer() <= range.chunk().layer());
        count -= before - ofChunk.size();
        if (ofChunk.isEmpty()) {
            byChunk.remove(place(range.chunk()));
        }
    }

    private static ChunkId place(ChunkId chunk) {
        return chunk.in(ChunkId.FIRST_LAYER);
    }

    private static int start(BlockRange range) {
        return range.first() * Sizes.BLOCK_BYTES;
    }

    private static int end(BlockRange range) {
        return (range.first() + range.count()) * Sizes.BLOCK_BYTES;
    }

    /** Returns the mark of the last command that wrote at this offset, or null if unknown. */
    @Nullable CompareMark at(ChunkId chunk, int offset) {
        TreeMap<Integer, LayerMark> ofChunk = byChunk.get(place(chunk));
        LayerMark left = ofChunk == null ? null : ofChunk.get(offset);
        return left == null ? null : left.mark();
    }

    /** Returns the marks in a range, up to the limit for one entry. */
    List<CompareMark> of(BlockRange range) {
        return outside(range, 0, 0);
    }

    /** Returns the marks in a range that stay valid when the given bytes are overwritten. */
    List<CompareMark> outside(BlockRange range, int offset, int length) {
        TreeMap<Integer, LayerMark> ofChunk = byChunk.get(place(range.chunk()));
        if (ofChunk == null || range.chunk().isStripeMap()) {
            return List.of();
        }
        List<CompareMark> holding = new ArrayList<>();
        for (LayerMark left : ofChunk.subMap(start(range), end(range)).values()) {
            CompareMark mark = left.mark();
            boolean isOther =
                    left.layer() > range.chunk().layer()
                            || (mark.offset() < offset + length
                                    && offset < mark.offset() + mark.length());
            if (!isOther && holding.size() < LogEntry.MARKS_MAX) {
                holding.add(mark);
            }
        }
        return holding;
    }
}
