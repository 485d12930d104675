package io.ashlar.replication.group.catchup;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a catch-up.
 *
 * @param blocks those of the range that need the step; null for all. Must not be modified
 * @param bytes its share of the catch-up's work, for estimates
 */
record Piece(Kind kind, BlockRange range, @Nullable BitSet blocks, int bytes) {
    enum Kind {
        COPY,
        /** Copies the blocks whose hashes differ. */
        COMPARE,
        /** Erases the chunk if the primary has nothing of it, and otherwise copies the blocks. */
        ERASE_OR_COPY
    }

    static Piece copy(BlockRange range) {
        return new Piece(Kind.COPY, range, null, range.count() * Sizes.BLOCK_BYTES);
    }

    /** Copies of exactly these blocks. */
    static List<Piece> copies(ChunkId chunk, BitSet blocks, int blocksMax) {
        return BlockRange.runs(chunk, blocks, blocksMax).stream().map(Piece::copy).toList();
    }

    static Piece eraseOrCopy(ChunkId chunk, BitSet blocks, int bytes) {
        var all = new BlockRange(chunk, 0, Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES);
        return new Piece(Kind.ERASE_OR_COPY, all, blocks, bytes);
    }

    ChunkId chunk() {
        return range.chunk();
    }

    /** What it counts as while it is in flight. */
    int chargedBytes() {
        return (kind == Kind.ERASE_OR_COPY ? 1 : range.count()) * Sizes.BLOCK_BYTES;
    }
}
