package io.ashlar.chunkstore;

/**
 * The space of the file system that has a device's index and journal, if that is another disk's.
 *
 * @param isLow whether less than the device's reserve is free there
 * @param isFull whether the device refuses writes because of it
 */
public record IndexSpace(long sizeBytes, long freeBytes, boolean isLow, boolean isFull) {
    /** Whether it is low, or at least this percentage is used. */
    public boolean isNearlyFull(int percent) {
        return isLow || 100.0 * freeBytes <= (100.0 - percent) * sizeBytes;
    }
}
