package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.journal.PayloadStore;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;

/**
 * Prevents RocksDB from flushing commits that are not fsynced. After a power loss, a flushed index
 * would otherwise reference payloads that were lost.
 */
final class IndexGate {
    private final PayloadStore payloads;

    /** Held while a commit is published and added to RocksDB. */
    private final ReentrantLock lock = new ReentrantLock();

    private final AtomicInteger forcing = new AtomicInteger();

    IndexGate(PayloadStore payloads) {
        this.payloads = payloads;
    }

    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    /** Whether every commit must be fsynced before it is added to RocksDB. */
    boolean isForcing() {
        return forcing.get() > 0;
    }

    interface Work {
        void run() throws RocksDBException;
    }

    /** Runs an operation that may flush RocksDB's memtables. */
    void whileForced(Work work) throws RocksDBException, IOException {
        forcing.incrementAndGet();
        try {
            lock.lock(); // fsync the commits written before the write thread saw the flag
            try {
                payloads.forceFile();
            } finally {
                lock.unlock();
            }
            work.run();
        } finally {
            forcing.decrementAndGet();
        }
    }
}
