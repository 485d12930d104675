package io.ashlar.chunkstore;

/**
 * A chunk's digest: the sum, over its non-zero blocks, of a hash of block number and checksum. It
 * is independent of order, and equal for every {@link ChunkDevice} implementation.
 */
public final class ChunkDigest {
    /** The digest of a chunk that reads as zeros. */
    public static final long OF_ZEROS = 0;

    private ChunkDigest() {}

    /** Returns a non-zero block's contribution to the digest. */
    public static long ofBlock(int block, int checksum) {
        long z = ((long) block << 32 | (checksum & 0xFFFF_FFFFL)) + 0x9E37_79B9_7F4A_7C15L;
        z = (z ^ z >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ z >>> 27) * 0x94D0_49BB_1331_11EBL;
        return z ^ z >>> 31;
    }
}
