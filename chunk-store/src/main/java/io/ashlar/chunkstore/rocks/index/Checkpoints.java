package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.db.Threads;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Flushes RocksDB's memtables when the journal is half full or the memtables are large, and then
 * releases that part of the journal. The write thread starts a checkpoint between two commits, and
 * a dedicated thread waits for the flush.
 */
public final class Checkpoints {
    private static final double FILL_MAX = 0.5;

    /** Range tombstones in a memtable slow down every read of it. */
    private static final int RANGE_TOMBSTONES_MAX = 1024;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long STALLED_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RocksStore store;
    private final IndexBacklog backlog;
    private final FlushStamp stamp;
    private final PayloadStore payloads;
    private final DroppedGroups dropped;
    private final PoolSizes sizes;
    private final JournaledLogs logs;
    private final Failure failure;
    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Thread thread;

    /** The checkpoint in progress, or null. */
    private PayloadStore.@Nullable Mark mark;

    private boolean isClosed;

    private volatile boolean isAwaited;

    // ---- write thread

    private long bytes;
    private int rangeTombstones;

    /**
     * @param bytesMax the memtable size that triggers a checkpoint
     */
    public Checkpoints(
            String name,
            RocksStore store,
            IndexBacklog backlog,
            FlushStamp stamp,
            PayloadStore payloads,
            DroppedGroups dropped,
            PoolSizes sizes,
            JournaledLogs logs,
            long bytesMax,
            Failure failure) {
        this.store = store;
        this.backlog = backlog;
        this.stamp = stamp;
        this.payloads = payloads;
        this.dropped = dropped;
        this.sizes = sizes;
        this.logs = logs;
        this.bytesMax = bytesMax;
        this.failure = failure;
        this.thread = Thread.ofPlatform().name(name).start(this::run);
    }

    /**
     * Waits until a commit with a batch of this size fits in the journal.
     *
     * @return false if it does not, and the index cannot be flushed for lack of space
     */
    public boolean awaitJournalSpace(int batchBytes) throws RocksDBException, IOException {
        while (!payloads.fits(batchBytes)) {
            beginUnlessRunning();
            if (!awaitEnd()) {
                return false;
            }
        }
        return true;
    }

    /** Whether writes wait for a checkpoint, as they may on a busy disk. Thread-safe. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Starts a checkpoint if one is due. Called after each commit. */
    public void afterCommit(Batch batch) throws RocksDBException, IOException {
        bytes += batch.bytes();
        rangeTombstones += batch.rangeTombstones();
        if (payloads.journalFill() > FILL_MAX
                || bytes > bytesMax
                || rangeTombstones > RANGE_TOMBSTONES_MAX) {
            beginUnlessRunning();
        }
    }

    private void beginUnlessRunning() throws RocksDBException, IOException {
        lock.lock();
        try {
            if (mark == null) {
                if (!payloads.isAllFsynced()) {
                    payloads.fsync();
                }
                backlog.apply();
                PayloadStore.Mark next = payloads.mark(dropped.isSwept(), sizes.encode());
                logs.save(next.sequence());
                stamp.beforeFlush();
                store.beginFlush();
                bytes = 0;
                rangeTombstones = 0;
                mark = next;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the checkpoint. Returns false if it is stalled for lack of space. */
    private boolean awaitEnd() throws RocksDBException, IOException {
        lock.lock();
        isAwaited = true;
        try {
            while (mark != null) {
                if (failure.isSet()) {
                    throw new IOException("the index has failed");
                }
                if (store.isFlushStalled()) {
                    return false;
                }
                changed.awaitNanos(STALLED_POLL_NANOS);
            }
            return true;
        } catch (InterruptedException e) {
            throw new IOException("interrupted while waiting for a checkpoint", e);
        } finally {
            isAwaited = false;
            lock.unlock();
        }
    }

    private void run() {
        for (var next = await(); next != null; next = await()) {
            try {
                while (!store.isFlushed()) {
                    java.util.concurrent.locks.LockSupport.parkNanos(
                            store.isFlushStalled() ? STALLED_POLL_NANOS : POLL_NANOS);
                    if (isClosed()) {
                        return; // the next start replays the journal
                    }
                }
                stamp.afterFlush();
                payloads.release(next);
            } catch (RocksDBException | IOException | RuntimeException | Error e) {
                failure.set("the index cannot be written: " + e, e);
            }
            end();
        }
    }

    private void end() {
        lock.lock();
        try {
            mark = null;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private PayloadStore.@Nullable Mark await() {
        lock.lock();
        try {
            while (mark == null && !isClosed) {
                changed.awaitUninterruptibly();
            }
            return isClosed ? null : mark;
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return isClosed;
        } finally {
            lock.unlock();
        }
    }

    /** Must be called after the write thread has stopped. */
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        Threads.joinUninterruptibly(thread);
    }
}
