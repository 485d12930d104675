package io.ashlar.chunkstore.rocks;

import java.util.function.LongSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Has RocksDB move no more data out of old blob files than there is room for. A blob file is
 * deleted when nothing in it lives any more; until all that lives in the oldest ones has been moved
 * to new files, it is on the disk twice. On a full device that would take the last byte, and the
 * device would fail. So only as many files take part as a quarter of the free space can hold, and
 * all of the oldest quarter where there is plenty. Owned by one thread.
 */
final class GarbageLimit {
    /** Of all blob files, by age. */
    private static final double SHARE_MAX = 0.25;

    /** Of the free space: other devices may lie on the same disk, and logs need some, too. */
    private static final int FREE_PART = 4;

    /** More take part only when there is room for so many times as many, else it would flicker. */
    private static final double HESITATION = 1.5;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final long fileBytesMax;
    private final LongSupplier freeBytes;

    /** As RocksDB has it; none when it opens. */
    private double share;

    /**
     * @param fileBytesMax the largest that a blob file gets
     * @param freeBytes what RocksDB's files may still grow by
     */
    GarbageLimit(RocksDB db, ColumnFamilyHandle family, long fileBytesMax, LongSupplier freeBytes) {
        this.db = db;
        this.family = family;
        this.fileBytesMax = fileBytesMax;
        this.freeBytes = freeBytes;
    }

    /** Sets what there is room for now. */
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

    private static boolean isFarFrom(long taking, long affordable) {
        return taking > affordable || affordable > HESITATION * taking;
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

    /** Whether any file may take part. */
    boolean isOpen() {
        return share > 0;
    }

    /** What all blob files take. */
    long blobBytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.total-blob-file-size");
    }

    /** What is dead in files that something else keeps alive. */
    long garbageBytes() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.live-blob-file-garbage-size");
    }
}
