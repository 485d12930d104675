package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.journal.PayloadStore;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;

/**
 * Prevents RocksDB from flushing commits that are not fsynced. After a power loss, a flushed index
 * would otherwise reference payloads that were lost.
 */
public final class IndexGate {
    private final PayloadStore payloads;

    /** Held while a commit is published and added to RocksDB. */
    private final ReentrantLock lock = new ReentrantLock();

    private final AtomicInteger flushes = new AtomicInteger();

    public IndexGate(PayloadStore payloads) {
        this.payloads = payloads;
    }

    public void lock() {
        lock.lock();
    }

    public void unlock() {
        lock.unlock();
    }

    /** Whether every commit must be fsynced before it is added to RocksDB. */
    public boolean requiresFsync() {
        return flushes.get() > 0;
    }

    public interface Work {
        void run() throws RocksDBException;
    }

    /** Runs an operation that may flush RocksDB's memtables. */
    public void whileFsynced(Work work) throws RocksDBException, IOException {
        flushes.incrementAndGet();
        try {
            lock.lock(); // fsync the commits written before the write thread saw the flag
            try {
                payloads.fsyncFile();
            } finally {
                lock.unlock();
            }
            work.run();
        } finally {
            flushes.decrementAndGet();
        }
    }
}
