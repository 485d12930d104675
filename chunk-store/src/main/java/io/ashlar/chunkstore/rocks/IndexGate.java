package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.journal.PayloadStore;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;

/**
 * Keeps apart what the index gets and what it puts on stable storage. RocksDB must not have there
 * what a power cut may still undo: it would name payloads that are gone. So it writes its memtables
 * to files only when all that is in them was forced.
 */
final class IndexGate {
    private final PayloadStore payloads;

    /** Held while a commit becomes visible and RocksDB gets it. */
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

    /** Whether every commit is to be forced before RocksDB gets it. */
    boolean isForcing() {
        return forcing.get() > 0;
    }

    interface Work {
        void run() throws RocksDBException;
    }

    /** Does something that has RocksDB write to files what it holds in memory. */
    void whileForced(Work work) throws RocksDBException, IOException {
        forcing.incrementAndGet();
        try {
            lock.lock(); // who wrote a record before it could see this has it forced here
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
