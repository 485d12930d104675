package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.rocks.db.BatchMerger;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.RocksDBException;

/**
 * Commits that are in the journal and not yet in RocksDB. A background thread applies many at a
 * time, as one sorted batch, so that no write waits for RocksDB.
 *
 * <p>{@link BlockIndex} keeps the units of these commits in memory. Any other code that reads
 * RocksDB and needs the latest commit calls {@link #apply} first. Thread-safe.
 */
public final class IndexBacklog {
    /** About 2,000 small writes. A checkpoint waits for up to this much to be applied. */
    private static final int BATCH_BYTES = 512 << 10;

    /** Beyond this the background thread is not keeping up, and the write thread applies. */
    private static final int BYTES_MAX = 8 * BATCH_BYTES;

    /** Larger batches are cheaper per key, but their units block evictions from the cache. */
    private static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final RocksStore store;
    private final BlockIndex index;
    private final Failure failure;
    private final Thread thread;

    /** Held while batches are applied, so that RocksDB gets them in order. */
    private final ReentrantLock applying = new ReentrantLock();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Serialized batches, oldest first. They are removed only when RocksDB has them. */
    private final List<byte[]> batches = new ArrayList<>();

    private final AtomicLong bytes = new AtomicLong();
    private long lastCommit;
    private boolean isClosed;

    public IndexBacklog(String name, RocksStore store, BlockIndex index, Failure failure) {
        this.store = store;
        this.index = index;
        this.failure = failure;
        this.thread = Thread.ofPlatform().name(name).start(this::run);
    }

    /**
     * @param commit the number from {@link BlockIndex#publish}
     */
    public void add(byte[] batch, long commit) throws RocksDBException {
        lock.lock();
        try {
            long before = bytes.getAndAdd(batch.length);
            if (before == 0 || (before < BATCH_BYTES && before + batch.length >= BATCH_BYTES)) {
                changed.signal();
            }
            batches.add(batch);
            lastCommit = commit;
        } finally {
            lock.unlock();
        }
        if (bytes.get() > BYTES_MAX) {
            apply();
        }
    }

    /** Returns once RocksDB has everything that was added before the call. */
    public void apply() throws RocksDBException {
        if (bytes.get() == 0) {
            return;
        }
        applying.lock();
        try {
            List<byte[]> taken;
            long commit;
            lock.lock();
            try {
                taken = List.copyOf(batches);
                commit = lastCommit;
            } finally {
                lock.unlock();
            }
            if (!taken.isEmpty()) {
                store.apply(taken.size() == 1 ? taken.getFirst() : BatchMerger.merge(taken));
                index.onStored(commit);
                remove(taken);
            }
        } finally {
            applying.unlock();
        }
    }

    private void remove(List<byte[]> applied) {
        long appliedBytes = 0;
        for (byte[] batch : applied) {
            appliedBytes += batch.length;
        }
        store.writing().onWritten(appliedBytes);
        lock.lock();
        try {
            batches.subList(0, applied.size()).clear();
            bytes.addAndGet(-appliedBytes);
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            while (awaitBatch()) {
                apply();
            }
        } catch (RocksDBException | InterruptedException | RuntimeException | Error e) {
            failure.set("the index cannot be written: " + e, e);
        }
    }

    /** Returns false once closed. */
    private boolean awaitBatch() throws InterruptedException {
        lock.lock();
        try {
            while (batches.isEmpty() && !isClosed) {
                changed.await();
            }
            long left = DELAY_NANOS_MAX;
            while (left > 0 && bytes.get() < BATCH_BYTES && !isClosed) {
                left = changed.awaitNanos(left);
            }
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    /** Stops the thread. The next start replays the rest from the journal. */
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
        Threads.joinUninterruptibly(thread);
    }
}
