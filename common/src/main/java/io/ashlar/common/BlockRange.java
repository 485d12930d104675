package io.ashlar.common;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Whole 4 KiB blocks inside one chunk.
 *
 * @param chunk the chunk
 * @param first number of the first block in the chunk
 * @param count number of blocks, at least 1
 */
public record BlockRange(ChunkId chunk, int first, int count) {
    public BlockRange {
        Check.argument(first >= 0 && count > 0, "blocks %s+%s", first, count);
    }

    /** The runs of set bits, each cut to a maximum length. */
    public static List<BlockRange> runs(ChunkId chunk, BitSet blocks, int lengthMax) {
        List<BlockRange> runs = new ArrayList<>();
        for (int from = blocks.nextSetBit(0); from >= 0; ) {
            int end = Math.min(blocks.nextClearBit(from), from + lengthMax);
            runs.add(new BlockRange(chunk, from, end - from));
            from = blocks.nextSetBit(end);
        }
        return runs;
    }

    /** The block after the last. */
    public int end() {
        return first + count;
    }

    public boolean overlaps(BlockRange other) {
        return first < other.end() && other.first < end() && chunk.equals(other.chunk);
    }

    @Override
    public String toString() {
        return chunk + "[" + first + "+" + count + "]";
    }
}
