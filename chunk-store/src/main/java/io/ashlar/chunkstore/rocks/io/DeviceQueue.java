package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.QueueActivity;
import io.ashlar.chunkstore.journal.Polling;
import io.ashlar.chunkstore.queue.RequestQueue;
import io.ashlar.common.Check;
import io.ashlar.common.Shard;
import io.ashlar.common.queue.Request;
import io.ashlar.common.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The blocking queue of a device's threads, ordered by {@link RequestQueue}. Reads and writes are
 * each limited in count and bytes. Callers admit I/O by credits, so a full queue is an invariant
 * violation.
 */
public final class DeviceQueue {
    /** A batch of reads ends with the request that reaches this size. */
    private static final long READ_BATCH_BYTES = 512 << 10;

    /** A thread polls only after this many reads in a row were small, and alone in the device. */
    private static final int SERIAL_READS = 8;

    private static final long POLLED_BYTES_MAX = 32 << 10;

    /** With this much queued, a thread is woken at once. */
    private static final long PLUGGED_BYTES_MAX = 256 << 10;

    /** Smaller writes wait for the running fsync, and so form fewer and larger commits. */
    private static final long OVERLAP_BYTES_MIN = 256 << 10;

    private final ReentrantLock lock = new ReentrantLock();
    private final RequestQueue<PendingRead, PendingWrite> requests;
    private final Clock clock;
    private final Kind reads;
    private final Kind writes;
    private final WriteProgress writeProgress;

    /** Used by one reader at a time; see {@link #pollReads}. */
    private final Polling polling;

    /** Up to {@link #SERIAL_READS}. Guarded by the lock. */
    private int serialReads;

    /** When the last write of a placement group arrived. */
    private volatile long groupWriteNanos;

    /** The state of the reads or of the writes. Guarded by the lock. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // every update holds the lock
    private final class Kind {
        final String name;
        final int pendingMax;
        final long bytesMax;
        final Condition changed = lock.newCondition();
        boolean isClosed;
        boolean isWaking;

        /** Whether a thread is polling, and so needs no wake-up for the next request. */
        boolean isPolling;

        /** The shard that has yet to run {@link #unplug}, if any. */
        @Nullable Executor plugged;

        final Runnable unplug = this::unplug;

        /** Also read without the lock, by a thread that polls. */
        volatile int waiting;

        long bytes;
        long taken;
        long submissions;

        /** The integral of the queue length over time, up to {@link #changedNanos}. */
        long waitNanos;

        long changedNanos = clock.nanos();

        Kind(String name, int pendingMax, long bytesMax) {
            this.name = name;
            this.pendingMax = pendingMax;
            this.bytesMax = bytesMax;
        }

        void add(Request request, Executor executor, long now) {
            if (waiting >= pendingMax || bytes + request.bytes() > bytesMax) {
                Check.invariant(
                        false,
                        "%s: %s waiting with %s bytes, limits are %s and %s: credits do not bound them",
                        name,
                        waiting,
                        bytes,
                        pendingMax,
                        bytesMax);
            }
            noteWaits(now);
            waiting++;
            bytes += request.bytes();
            wakeFor(executor);
        }

        /**
         * A request from an event loop wakes a thread only after the loop's queued tasks, so that
         * their requests share the wake-up and the submission.
         */
        @SuppressWarnings("ReferenceEquality") // executors have no other equality
        private void wakeFor(Executor executor) {
            if (isWaking || isPolling || !lock.hasWaiters(changed)) {
                return;
            }
            if (bytes >= PLUGGED_BYTES_MAX
                    || !(executor instanceof Shard shard && shard.isCurrent())) {
                wake();
            } else if (plugged != executor) {
                try {
                    shard.afterBurst(unplug);
                    plugged = executor;
                } catch (RejectedExecutionException _) {
                    wake();
                }
            }
        }

        private void unplug() {
            lock.lock();
            try {
                plugged = null;
                if (waiting > 0) {
                    wake();
                }
            } finally {
                lock.unlock();
            }
        }

        /** Wakes one thread at a time: it takes a batch, and wakes the next if requests remain. */
        void wake() {
            if (!isWaking && lock.hasWaiters(changed)) {
                isWaking = true;
                changed.signal();
            }
        }

        private void remove(List<? extends Request> gone, long now) {
            noteWaits(now);
            bytes -= bytesOf(gone);
            waiting -= gone.size();
            taken += gone.size();
            submissions++;
        }

        /** Must be called before the queue length changes. */
        private void noteWaits(long now) {
            waitNanos += waiting * (now - changedNanos);
            changedNanos = now;
        }

        /** Waits until {@code take} yields requests, or the queue is closed and empty. */
        void await(List<? extends Request> next, LongUnaryOperator take) {
            while (waiting > 0 || !isClosed) {
                long now = clock.nanos();
                long left = take.applyAsLong(now);
                if (left == 0) {
                    remove(next, now);
                    return;
                }
                if (left == RequestQueue.LATER) {
                    changed.awaitUninterruptibly();
                } else {
                    sleep(left);
                }
                isWaking = false;
            }
        }

        private void sleep(long nanos) {
            try {
                changed.awaitNanos(nanos);
            } catch (InterruptedException e) {
                // These threads are never interrupted. If one is, it just polls again.
            }
        }

        QueueActivity activity() {
            noteWaits(clock.nanos());
            return new QueueActivity(waiting, taken, submissions, waitNanos);
        }
    }

    public DeviceQueue(
            String name,
            RequestQueue<PendingRead, PendingWrite> requests,
            int pendingMax,
            long bytesMax,
            Clock clock) {
        this.requests = requests;
        this.clock = clock;
        this.groupWriteNanos = clock.nanos();
        this.writeProgress = new WriteProgress(clock);
        this.polling = new Polling(clock);
        this.reads = new Kind("reads of " + name, pendingMax, bytesMax);
        this.writes = new Kind("writes of " + name, pendingMax, bytesMax);
    }

    /** Queues a read. Returns false if the queue is closed; the caller must then complete it. */
    public boolean offer(PendingRead read) {
        lock.lock();
        try {
            if (!reads.isClosed) {
                reads.add(read, read.answer().executor(), clock.nanos());
                requests.addRead(read);
            }
            return !reads.isClosed;
        } finally {
            lock.unlock();
        }
    }

    /** Queues a write. Returns false if the queue is closed. */
    public boolean offer(PendingWrite write) {
        lock.lock();
        try {
            if (!writes.isClosed) {
                long now = clock.nanos();
                writes.add(write, write.executor(), now);
                requests.addWrite(write, now);
                writeProgress.onSubmit(now);
                if (write.group() != null) {
                    groupWriteNanos = now;
                }
            }
            return !writes.isClosed;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a batch of reads. Each element holds adjacent reads, which go to the disk as one.
     * Only the last can be one that is not {@link PendingRead#isBatched}. Empty when the device is
     * closed.
     *
     * @param batch the previous, completed batch on entry; the next one on return
     * @return whether the device gets one small read at a time, so that only its latency counts
     */
    boolean nextReads(List<List<PendingRead>> batch, int countMax) {
        lock.lock();
        try {
            for (int i = 0; i < batch.size(); i++) {
                requests.onRead();
            }
            if (!batch.isEmpty() && writes.waiting > 0 && requests.readCount() == 0) {
                writes.changed.signal();
            }
            if (!batch.isEmpty() && serialReads == SERIAL_READS && reads.waiting == 0) {
                pollReads();
            }
            batch.clear();
            List<PendingRead> first = new ArrayList<>(1);
            reads.await(first, now -> requests.takeReads(first, now));
            boolean isAlone =
                    first.size() == 1
                            && requests.readCount() == 1
                            && first.getFirst().isBatched()
                            && bytesOf(first) <= POLLED_BYTES_MAX;
            serialReads = isAlone ? Math.min(serialReads + 1, SERIAL_READS) : 0;
            if (!first.isEmpty()) {
                batch.add(first);
                takeMoreReads(batch, countMax, reads.bytes + bytesOf(first));
            }
            if (reads.waiting > 0) {
                reads.wake();
            }
            return serialReads == SERIAL_READS;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits briefly for the next read of a host that sends one at a time, which then wakes no
     * thread.
     */
    private void pollReads() {
        if (reads.isPolling || !polling.isWorthwhile()) {
            return;
        }
        reads.isPolling = true;
        lock.unlock();
        try {
            polling.poll(() -> reads.waiting > 0);
        } finally {
            lock.lock();
            reads.isPolling = false;
        }
    }

    private void takeMoreReads(List<List<PendingRead>> batch, int countMax, long waitingBytes) {
        long now = clock.nanos();
        while (reads.waiting > 0
                && batch.size() < countMax
                && waitingBytes - reads.bytes < READ_BATCH_BYTES
                && batch.getLast().getFirst().isBatched()) {
            List<PendingRead> next = new ArrayList<>(1);
            if (requests.takeReads(next, now) != 0) {
                return;
            }
            reads.remove(next, now);
            batch.add(next);
        }
    }

    private static long bytesOf(List<? extends Request> requests) {
        long bytes = 0;
        for (Request request : requests) {
            bytes += request.bytes();
        }
        return bytes;
    }

    /**
     * Completes the previous commit's writes and waits for the next. Returns none once the device
     * is closed.
     *
     * @param next must be empty
     * @param wasFsynced whether the previous commit waited for an fsync
     */
    void nextWrites(List<PendingWrite> next, boolean wasFsynced) {
        lock.lock();
        try {
            requests.onWritten(clock.nanos(), wasFsynced);
            if (reads.waiting > 0) {
                reads.wake();
            }
            writes.await(next, now -> requests.takeWrites(next, now));
        } finally {
            lock.unlock();
        }
    }

    public WriteProgress writeProgress() {
        return writeProgress;
    }

    public QueueActivity reads() {
        lock.lock();
        try {
            return reads.activity();
        } finally {
            lock.unlock();
        }
    }

    public QueueActivity writes() {
        lock.lock();
        try {
            return writes.activity();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the time since the last write of a placement group arrived. */
    long nanosWithoutWrites() {
        return clock.nanos() - groupWriteNanos;
    }

    /** Whether the next commit should begin before the current one is fsynced. */
    boolean shouldOverlap() {
        lock.lock();
        try {
            return writes.bytes >= OVERLAP_BYTES_MIN && !requests.isShared();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the bytes of queued writes. */
    public long writeBytes() {
        lock.lock();
        try {
            return writes.bytes;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Like {@link #writeBytes}, but at least 16 KiB per write, so that backpressure by bytes also
     * keeps small writes below the limit on their number.
     */
    public long writeLoadBytes() {
        lock.lock();
        try {
            return Math.max(writes.bytes, writes.waiting * (16L << 10));
        } finally {
            lock.unlock();
        }
    }

    /** Rejects further writes. Queued ones are still dispatched. */
    public void closeWrites() {
        close(writes);
    }

    /** Rejects further reads. Queued ones are still dispatched. */
    void closeReads() {
        close(reads);
    }

    private void close(Kind kind) {
        lock.lock();
        try {
            kind.isClosed = true;
            kind.changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
