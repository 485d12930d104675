package io.ashlar.chunkstore.rocks.db;

import io.ashlar.chunkstore.NoSpace;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives RocksDB's log, and sorts failed flushes and compactions into those that lacked space or
 * read a corrupt blob, which are retried, and all others, which fail the device. An event listener
 * cannot do this: the Java binding throws on the error reason of a flush without a write-ahead log.
 * Thread-safe.
 */
final class BackgroundErrors extends org.rocksdb.Logger {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundErrors.class);

    private static final String FLUSH_FAILED = "Waiting after background flush error";
    private static final String COMPACTION_FAILED = "Waiting after background compaction error";

    private final Path database;
    private final AtomicLong flushesWithoutSpace = new AtomicLong();
    private final AtomicReference<@Nullable String> corruptBlob = new AtomicReference<>();
    private volatile @Nullable String fatal;

    BackgroundErrors(Path database) {
        super(InfoLogLevel.WARN_LEVEL);
        this.database = database;
    }

    @Override
    protected void log(InfoLogLevel level, String message) {
        if (NoSpace.isReportedIn(message)) {
            if (message.contains(FLUSH_FAILED)) {
                flushesWithoutSpace.incrementAndGet();
            }
            LOG.debug("RocksDB in {}: {}", database, message);
        } else if (level == InfoLogLevel.ERROR_LEVEL || level == InfoLogLevel.FATAL_LEVEL) {
            if (message.contains(COMPACTION_FAILED) && CorruptBlob.isReportedIn(message)) {
                corruptBlob.set(message);
            } else if (message.contains(FLUSH_FAILED) || message.contains(COMPACTION_FAILED)) {
                fatal = message;
            }
            LOG.warn("RocksDB in {}: {}", database, message);
        } else {
            LOG.debug("RocksDB in {}: {}", database, message);
        }
    }

    /** Returns how many flushes have failed for lack of space since the database was opened. */
    long flushesWithoutSpace() {
        return flushesWithoutSpace.get();
    }

    Optional<String> takeCorruptBlob() {
        return Optional.ofNullable(corruptBlob.getAndSet(null));
    }

    /** Throws if a flush or compaction has failed for any other reason. */
    void check() throws RocksDBException {
        String message = fatal;
        if (message != null) {
            throw new RocksDBException(message);
        }
    }
}
