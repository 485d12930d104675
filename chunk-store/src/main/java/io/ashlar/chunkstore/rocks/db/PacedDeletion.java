package io.ashlar.chunkstore.rocks.db;

import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Makes RocksDB delete files in small steps. A file system mounted with {@code discard} discards a
 * whole deleted file at once, which stalls every fsync (ADR 2).
 *
 * <p>A file is renamed before it is truncated, and file system journals keep that order, so no
 * truncated log is found after a power loss. When space is low, files are deleted whole and
 * immediately. Thread-safe.
 */
public final class PacedDeletion implements AutoCloseable {
    private static final long PART_BYTES = 4L << 20;

    /**
     * The minimum deletion rate. Above it, the rate follows the write rate, so that no backlog
     * grows.
     */
    private static final long BYTES_PER_SECOND_MIN = 64L << 20;

    /**
     * The ratio of trash to live files above which RocksDB deletes immediately. Deliberately
     * unreachable: the ratio is high just after a compaction, and {@link #adjust} checks the free
     * space instead.
     */
    private static final double WAITING_MAX = 1e6;

    private final SstFileManager files;

    PacedDeletion() throws RocksDBException {
        files =
                new SstFileManager(
                        Env.getDefault(), null, BYTES_PER_SECOND_MIN, WAITING_MAX, PART_BYTES);
    }

    SstFileManager files() {
        return files;
    }

    /**
     * Adjusts the rate. Called after each measurement of free space.
     *
     * @param writtenPerSecond the current limit on file writes
     */
    public void adjust(boolean isSpaceLow, long writtenPerSecond) {
        files.setDeleteRateBytesPerSecond(
                isSpaceLow ? 0 : Math.max(BYTES_PER_SECOND_MIN, writtenPerSecond));
    }

    @Override
    public void close() {
        files.close();
    }
}
