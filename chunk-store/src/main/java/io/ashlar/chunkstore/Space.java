package io.ashlar.chunkstore;

/**
 * A device's space, in bytes.
 *
 * @param sizeBytes the size of the file system, or the configured limit; independent of other users
 *     of the disk
 * @param capacityBytes the part that the device uses or could still get, excluding other users and
 *     the file system's reserved blocks
 * @param usedBytes the device's usage, excluding free parts of its files
 * @param reservedBytes the part of the capacity that hosts cannot write to
 * @param writable whether new writes should be sent. It turns false shortly before the device
 *     rejects writes, so that those in flight still succeed, and long before it could fail for lack
 *     of space. It reflects only space, since hosts get different statuses for a full and a failed
 *     disk
 * @param fileSystem the usage of the whole file system
 */
public record Space(
        long sizeBytes,
        long capacityBytes,
        long usedBytes,
        long reservedBytes,
        boolean writable,
        FileSystem fileSystem) {
    private static final int HEADROOM_PART_OF_SIZE = 50;
    private static final int HEADROOM_PART_OF_RESERVE = 4;

    /**
     * A file system's usage, in bytes.
     *
     * @param usedBytes by all users
     * @param freeBytes available to this process, excluding reserved blocks
     */
    public record FileSystem(long usedBytes, long freeBytes) {}

    /** Estimates how much more hosts can write. */
    public long availableBytes() {
        return writable ? Math.max(0, capacityBytes - usedBytes - reservedBytes) : 0;
    }

    /**
     * The last part of the available space, which background work leaves to hosts: 2 % of the size,
     * and at least a quarter of the reserve.
     */
    public long headroomBytes() {
        return Math.max(headroomOf(sizeBytes), reservedBytes / HEADROOM_PART_OF_RESERVE);
    }

    /** The headroom of a device of this size, unless its reserve is unusually large. */
    public static long headroomOf(long sizeBytes) {
        return sizeBytes / HEADROOM_PART_OF_SIZE;
    }

    /** Whether more than the headroom is available. */
    public boolean hasHeadroom() {
        return availableBytes() > headroomBytes();
    }

    /** Returns the device's free space, in percent of its size. */
    public double freePercent() {
        return 100.0 * (capacityBytes - usedBytes) / Math.max(1, sizeBytes);
    }
}
