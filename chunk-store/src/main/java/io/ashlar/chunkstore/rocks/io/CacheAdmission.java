package io.ashlar.chunkstore.rocks.io;

/**
 * Decides which reads bypass the page cache. Filling the cache takes five times the CPU of a large
 * direct read, and a scan would evict frequently read data. So a large read uses the cache only if
 * it repeats a recent one. Thread-safe: a race only changes the choice.
 */
final class CacheAdmission {
    /** 64 KiB. */
    private static final int LARGE_BLOCKS = 16;

    private static final int RECENT_BITS = 14;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** The first pages of recent large reads, hashed. */
    private final int[] recent = new int[1 << RECENT_BITS];

    boolean bypassesCache(int firstPage, int blocks) {
        if (blocks < LARGE_BLOCKS) {
            return false;
        }
        int slot = (firstPage * GOLDEN_RATIO) >>> (Integer.SIZE - RECENT_BITS);
        boolean isRepeated = recent[slot] == firstPage;
        recent[slot] = firstPage;
        return !isRepeated;
    }
}
