package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.Space;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.common.Clock;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.function.Supplier;

/**
 * Measures free space and divides it between payloads and the index. Free pages inside the payload
 * file are of no use to RocksDB, so there are two budgets:
 *
 * <ul>
 *   <li>Payloads use free pages. Their file grows only while half of the reserve, plus the index's
 *       share of 1/128 of that file, stays free in the file system.
 *   <li>RocksDB uses the file system's free space. Compressed blocks go there only while the whole
 *       reserve and the index's share stay free; otherwise they are stored uncompressed in pages.
 * </ul>
 *
 * <p>The device is writable while both budgets have room. Queries are cheap: the measurement is
 * repeated when it is old or much was written since. Thread-safe.
 */
final class SpaceGauge implements PayloadStore.Room {
    /**
     * The device reports that it is full this part of the reserve before it refuses writes, so that
     * primaries stop first and what is on its way to a backup is still accepted.
     */
    private static final int WARNING_PART = 4;

    /** Room is scarce when less than this part of the device is left. */
    private static final int SCARCE_PART = 8;

    /** The index of a full, fragmented payload file takes about 1/350 of it. */
    private static final int INDEX_PART = 128;

    /** The payload file grows in steps of this size. */
    private static final long REGION_BYTES = 16L << 20;

    private static final long SPARE_BYTES_MAX = 128L << 20;

    /**
     * What the device's parts take, in bytes.
     *
     * @param indexFiles RocksDB's table and blob files
     * @param memtables what RocksDB has yet to write to files
     * @param payloadFile the payload file, without its holes
     * @param freePages what of that is free for new payloads
     * @param reserveFile see {@link ReserveFile}
     */
    record Usage(
            long indexFiles, long memtables, long payloadFile, long freePages, long reserveFile) {}

    /**
     * @param size of the file system, or the limit
     * @param capacity what the device has or could get of that
     * @param used what it has taken
     * @param growth what the files may grow by, within the limit
     * @param diskFree what the file system has left once the memtables are flushed
     */
    private record Measured(
            long atNanos,
            long size,
            long capacity,
            long used,
            long growth,
            long diskFree,
            Usage usage,
            Space.FileSystem fileSystem) {}

    private final FileStore fileStore;
    private final Clock clock;
    private final long ageNanosMax;
    private final long capacityMax;
    private final long reserve;
    private final Supplier<Usage> usage;

    private Measured measured;

    /** Accepted since the measurement. */
    private long acceptedSince;

    /** Taken from the file system since the measurement, for pages and for compressed blocks. */
    private long grownSince;

    private long compressedSince;

    private boolean isIndexStalled;

    SpaceGauge(DeviceConfig config, Supplier<Usage> usage) throws IOException {
        this.fileStore = Files.getFileStore(config.directory());
        this.clock = config.clock();
        this.ageNanosMax = config.tickNanos();
        this.capacityMax = Math.min(config.capacityBytes(), PayloadStore.BYTES_MAX);
        this.reserve = config.reserveBytes();
        this.usage = usage;
        this.measured = measure();
    }

    private Measured measure() throws IOException {
        Usage now = usage.get();
        long total = fileStore.getTotalSpace();
        long free = fileStore.getUsableSpace();
        Space.FileSystem fileSystem =
                new Space.FileSystem(total - fileStore.getUnallocatedSpace(), free);
        long size = Math.min(capacityMax, total);
        long files = now.indexFiles + now.memtables + now.payloadFile;
        long diskFree = free - now.memtables;
        // The file system may be shared with others and be the tighter limit.
        long belowLimit = capacityMax >= total ? Long.MAX_VALUE : capacityMax - files;
        long growth = Math.min(diskFree, belowLimit);
        // What others take, or the file system keeps for root, is neither used nor available.
        long used = Math.clamp(files - now.freePages, 0, size);
        long available = Math.min(diskFree + now.reserveFile, belowLimit) + now.freePages;
        long capacity = Math.clamp(used + available, used, size);
        return new Measured(clock.nanos(), size, capacity, used, growth, diskFree, now, fileSystem);
    }

    /** Whether the measurement should be repeated. */
    synchronized boolean isOld() {
        return clock.nanos() - measured.atNanos > ageNanosMax || acceptedSince > reserve / 8;
    }

    /** Measures again; for threads that may use RocksDB. */
    void refresh() throws IOException {
        Measured now = measure();
        synchronized (this) {
            measured = now;
            acceptedSince = 0;
            grownSince = 0;
            compressedSince = 0;
        }
    }

    /** While RocksDB cannot flush, the index has no room whatever the file system reports. */
    synchronized void setIndexStalled(boolean isStalled) {
        isIndexStalled = isStalled;
    }

    // ---- the payloads' budget

    /** Whether the payload file may grow by so much, and if so counts it in. */
    @Override
    public synchronized boolean isFor(long bytes) {
        if (isIndexStalled || bytes > growableBytes()) {
            return false;
        }
        grownSince += bytes;
        return true;
    }

    /** Whether the payload file can still grow by an eighth. */
    @Override
    public synchronized boolean isPlentiful() {
        return growableBytes() > (measured.usage.payloadFile + grownSince) / SCARCE_PART;
    }

    /** What the payload file and the reserve file may still take from the file system. */
    synchronized long growableBytes() {
        return indexFreeBytes() - indexShare() - reserve / 2;
    }

    /**
     * Free pages that the payload file keeps allocated. When another program fills the file system,
     * they take the log entries that are in flight and those that reconcile a group after a
     * restart.
     */
    long spareBytes() {
        return Math.min(reserve / WARNING_PART, SPARE_BYTES_MAX);
    }

    // ---- the index's budget

    /** What RocksDB's files may still grow by. */
    synchronized long indexFreeBytes() {
        return measured.growth - grownSince - compressedSince;
    }

    /** Likewise, but regardless of the configured limit: for files that exist only briefly. */
    synchronized long diskFreeBytes() {
        return measured.diskFree - grownSince - compressedSince;
    }

    private long indexShare() {
        return (measured.usage.payloadFile + grownSince) / INDEX_PART;
    }

    /** Whether RocksDB has room for so many bytes of compressed blocks. */
    synchronized boolean hasRoomForCompressed(long bytes) {
        return !isIndexStalled && indexFreeBytes() - bytes >= indexShare() + reserve;
    }

    private boolean hasIndexRoom(long bytes) {
        return !isIndexStalled && diskFreeBytes() >= bytes;
    }

    // ---- both

    /** Whether a write that can be repeated later leaves the reserve untouched. */
    synchronized boolean hasRoomFor(long bytes) {
        return free() - bytes >= reserve + indexShare() && hasIndexRoom(reserve / 8);
    }

    /** Counts in a write that was accepted. */
    synchronized void onAccepted(long bytes, boolean isCompressed) {
        acceptedSince += bytes;
        compressedSince += isCompressed ? bytes : 0;
    }

    /** Whether what was deleted should become free space soon. */
    synchronized boolean isScarce() {
        return free() < Math.max(measured.size / SCARCE_PART, 2 * reserve)
                || !hasRoomForCompressed(0);
    }

    private long free() {
        return measured.capacity - measured.used - acceptedSince;
    }

    synchronized Space space() {
        long used = Math.min(measured.capacity, measured.used + acceptedSince);
        return new Space(
                measured.size,
                measured.capacity,
                used,
                reserved(),
                isWritable(),
                measured.fileSystem);
    }

    private long reserved() {
        return reserve + indexShare() + reserve / WARNING_PART;
    }

    private boolean isWritable() {
        long warning = reserve / WARNING_PART;
        long regions = Math.max(0, growableBytes()) / REGION_BYTES;
        long freePages = measured.usage.freePages + grownSince - (acceptedSince - compressedSince);
        return free() > reserved()
                && freePages + regions * REGION_BYTES > spareBytes() + warning / 2
                && hasIndexRoom(warning);
    }
}
