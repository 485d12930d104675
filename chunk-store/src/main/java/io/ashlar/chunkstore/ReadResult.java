package io.ashlar.chunkstore;

import io.ashlar.common.ChunkId;

/** The result of a read. */
public sealed interface ReadResult {
    /**
     * The contents, verified against their checksums. Unwritten and trimmed blocks are zeros, or
     * {@link Blocks#ABSENT} when reading a single layer above the first.
     */
    record Ok(Blocks blocks) implements ReadResult {}

    /**
     * The stored data is corrupt.
     *
     * @param chunk the chunk, in the layer that contains the block
     * @param block the number of the first corrupt block in the chunk
     */
    record Corrupt(ChunkId chunk, int block, String reason) implements ReadResult {}

    /** The device failed; see {@link ChunkDevice#failure}. */
    record Failed(String reason) implements ReadResult {}
}
