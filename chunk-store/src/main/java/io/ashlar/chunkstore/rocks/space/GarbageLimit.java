package io.ashlar.chunkstore.rocks.space;

import java.util.function.LongSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Limits RocksDB's blob garbage collection to the free space. A blob file is deleted only once it
 * has no live data, so relocated data uses space twice until then, which would exhaust a full
 * device and fail it. Collection therefore covers only as many files as fit in a quarter of the
 * free space, and at most the oldest quarter of all files. Owned by one thread.
 */
final class GarbageLimit {
    /** The largest share of the blob files, oldest first, that is collected. */
    private static final double SHARE_MAX = 0.25;

    /**
     * Collection may use {@code 1 / FREE_PART} of the free space, which other devices and logs may
     * share.
     */
    private static final int FREE_PART = 4;

    /** The limit is raised only when this many times more files fit, to avoid flapping. */
    private static final double HYSTERESIS = 1.5;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final long fileBytesMax;
    private final LongSupplier freeBytes;

    /** The age cutoff that RocksDB currently has; 0 after opening. */
    private double share;

    /**
     * @param fileBytesMax the maximum size of a blob file
     * @param freeBytes the space by which RocksDB's files may still grow
     */
    GarbageLimit(RocksDB db, ColumnFamilyHandle family, long fileBytesMax, LongSupplier freeBytes) {
        this.db = db;
        this.family = family;
        this.fileBytesMax = fileBytesMax;
        this.freeBytes = freeBytes;
    }

    /** Adjusts the limit to the current free space. */
    void adjust() throws RocksDBException {
        long files = Math.max(1, db.getLongProperty(family, "rocksdb.num-blob-files"));
        long fitting = freeBytes.getAsLong() / fileBytesMax;
        long affordable = fitting < 2 ? 0 : Math.max(1, fitting / FREE_PART);
        long taking = (long) (share * files);
        boolean isPlenty = affordable >= SHARE_MAX * files;
        if (isPlenty ? share != SHARE_MAX : isFarFrom(taking, affordable)) {
            // RocksDB rounds the number of files down.
            set(isPlenty ? SHARE_MAX : affordable == 0 ? 0 : (affordable + 0.5) / files);
        }
    }

    /** Disables collection until the next {@link #adjust}. */
    void suspend() throws RocksDBException {
        if (isOpen()) {
            set(0);
        }
    }

    private static boolean isFarFrom(long taking, long affordable) {
        return taking > affordable || affordable > HYSTERESIS * taking;
    }

    private void set(double next) throws RocksDBException {
        share = next; // it takes effect even if there is no space for the OPTIONS file
        db.setOptions(
                family,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(next > 0)
                        .setBlobGarbageCollectionAgeCutoff(next)
                        .build());
    }

    /** Whether garbage collection is enabled. */
    boolean isOpen() {
        return share > 0;
    }

    /** Returns the total size of the blob files. */
    long blobBytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.total-blob-file-size");
    }

    /** Returns the garbage in blob files that still have live data. */
    long garbageBytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.live-blob-file-garbage-size");
    }
}
