package io.ashlar.chunkstore;

import io.ashlar.common.Check;
import java.util.BitSet;

/**
 * The checksums of consecutive blocks on a device, which scrub compares between replicas.
 *
 * @param checksums each block's CRC-32C: {@link io.ashlar.common.data.Crc32c#OF_ZERO_BLOCK} if it
 *     reads as zeros, {@link Blocks#ABSENT} if the layer lacks it, and undefined if it is corrupt.
 *     Must not be modified
 * @param damaged the indexes of the blocks that are unreadable or do not match their checksum. Must
 *     not be modified
 */
public record Inspection(int[] checksums, BitSet damaged) {
    public Inspection {
        Check.argument(
                damaged.length() <= checksums.length,
                "block %s of %s is damaged",
                damaged.length() - 1,
                checksums.length);
    }

    public int count() {
        return checksums.length;
    }

    /** Whether the block is intact and has these contents. */
    public boolean holds(int index, int checksum) {
        return !damaged.get(index) && checksums[index] == checksum;
    }
}
