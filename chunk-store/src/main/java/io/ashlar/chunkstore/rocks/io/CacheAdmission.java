package io.ashlar.chunkstore.rocks.io;

import java.util.function.BooleanSupplier;

/**
 * Decides which reads bypass the page cache. Filling the cache takes five times the CPU of a large
 * direct read, and a scan would evict frequently read data. So a large read fills the cache only if
 * it repeats a recent one. If its data is evicted before it is read again, the cache is too small
 * for it, and only every fourth read tries again. Thread-safe: a race only changes the choice.
 */
final class CacheAdmission {
    /** 64 KiB. */
    private static final int LARGE_BLOCKS = 16;

    private static final int MISSES_PER_ADMISSION = 4;
    private static final int RECENT_BITS = 14;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** The keys of recent large reads, hashed. */
    private final int[] recent = new int[1 << RECENT_BITS];

    /** For each of them, the misses that remain before the next admission. */
    private final byte[] missesLeft = new byte[recent.length];

    /**
     * @param key identifies the read's place and contents
     * @param isCached asked only for a repeated large read
     */
    boolean bypassesCache(int key, int blocks, BooleanSupplier isCached) {
        if (blocks < LARGE_BLOCKS) {
            return false;
        }
        int slot = (key * GOLDEN_RATIO) >>> (Integer.SIZE - RECENT_BITS);
        boolean isRepeated = recent[slot] == key;
        if (!isRepeated || isCached.getAsBoolean()) {
            recent[slot] = key;
            missesLeft[slot] = 0;
            return !isRepeated;
        }
        int left = missesLeft[slot];
        missesLeft[slot] = (byte) (left == 0 ? MISSES_PER_ADMISSION - 1 : left - 1);
        return left > 0;
    }
}
