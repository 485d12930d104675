package io.ashlar.chunkstore;

/**
 * Room on a device, in bytes.
 *
 * @param sizeBytes of the file system, or the limit that the configuration sets: the same whatever
 *     else is on the disk
 * @param capacityBytes what of that the device has or could still get; less where others take room,
 *     or where the file system keeps some for the system
 * @param usedBytes what the device has taken, empty parts of its files left out
 * @param reservedBytes of the capacity, what hosts cannot write to
 * @param writable whether new writes should be sent; false somewhat before the device refuses them,
 *     so that those on their way are still taken, and long before it could fail for lack of space.
 *     It tells of room alone: hosts are told of a full disk by another status than of a broken one
 * @param fileSystem the whole file system that the device lies on, whatever else is on it
 */
public record Space(
        long sizeBytes,
        long capacityBytes,
        long usedBytes,
        long reservedBytes,
        boolean writable,
        FileSystem fileSystem) {
    /**
     * A file system, in bytes.
     *
     * @param usedBytes by anybody
     * @param freeBytes that this process could take; less than the rest where some is kept for the
     *     system
     */
    public record FileSystem(long usedBytes, long freeBytes) {}

    /** About how much more hosts can write. */
    public long availableBytes() {
        return writable ? Math.max(0, capacityBytes - usedBytes - reservedBytes) : 0;
    }

    /** What is left for the device, in percent of its size. */
    public double freePercent() {
        return 100.0 * (capacityBytes - usedBytes) / Math.max(1, sizeBytes);
    }
}
