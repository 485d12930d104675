package io.ashlar.control.core;

/**
 * The growth rate of a node's used space.
 *
 * @param bytesPerDay negative if usage shrinks
 * @param samples how many the estimate is based on
 * @param seconds between the first and the last sample
 */
public record Growth(long bytesPerDay, int samples, long seconds) {
    public static final Growth UNKNOWN = new Growth(0, 0, 0);

    private static final int SAMPLES_MIN = 10;

    /** Whether there are enough samples to report it. */
    public boolean isKnown() {
        return samples >= SAMPLES_MIN;
    }
}
