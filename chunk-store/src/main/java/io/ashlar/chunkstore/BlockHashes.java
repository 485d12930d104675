package io.ashlar.chunkstore;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;

/**
 * The hashes by which catch-ups and scrubs compare blocks: XXH3, of 64 bits. The blocks' checksums
 * would not do, since all blocks that end with their own CRC-32C have the same one.
 */
public final class BlockHashes {
    private static final long ABSENT = 0;
    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private static final int ZEROS = (int) XXH3.hashBytesToLong(new byte[Sizes.BLOCK_BYTES]);

    private BlockHashes() {}

    /** A block's hash in the place of its checksum. That of zeros is their checksum. */
    public static int shortOf(byte[] data, int offset) {
        return (int) XXH3.hashBytesToLong(data, offset, Sizes.BLOCK_BYTES)
                ^ ZEROS
                ^ Crc32c.OF_ZERO_BLOCK;
    }

    /** The same, or {@link Blocks#ABSENT} for an absent block. */
    public static int shortOf(Blocks blocks, int block) {
        return blocks.isAbsent(block)
                ? Blocks.ABSENT
                : shortOf(
                        blocks.data().array(), blocks.data().offset() + block * Sizes.BLOCK_BYTES);
    }

    public static long[] of(Blocks blocks) {
        Payload data = blocks.data();
        long[] hashes = new long[blocks.count()];
        for (int block = 0; block < hashes.length; block++) {
            int offset = data.offset() + block * Sizes.BLOCK_BYTES;
            hashes[block] =
                    blocks.isAbsent(block)
                            ? ABSENT
                            : XXH3.hashBytesToLong(data.array(), offset, Sizes.BLOCK_BYTES);
        }
        return hashes;
    }
}
