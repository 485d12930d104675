package io.ashlar.replication.group.blocks;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What the verification of one chunk's fragments has found.
 *
 * @param bytes the most that one device has read
 * @param damaged the number of fragments that were missing or corrupt
 * @param repaired how many of those were replaced
 * @param unreadable the first block of each run of lost blocks
 */
public record StripeCheck(long bytes, int damaged, int repaired, List<BlockRange> unreadable) {

    /** Verifies a chunk's fragments, and replaces the damaged ones. */
    public interface Checker {
        void check(ChunkId map, Consumer<StripeCheck> done);

        /** Sets the listener for a chunk's lost blocks that have become readable again. */
        void onCleared(BiConsumer<ChunkId, BitSet> listener);
    }
}
