package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.db.Failure;
import io.ashlar.chunkstore.rocks.db.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Fsyncs commits and completes their writes, while the write thread prepares the next commits. It
 * is used only while much data is queued: small commits are cheaper without the handoff.
 *
 * <p>While it is busy, all results pass through it, so that they stay in order. Its methods are for
 * the write thread.
 */
public final class SyncThread {
    /** While more than this awaits an fsync, further writes stay in the device's queue. */
    private static final long BYTES_MAX = 8L << 20;

    private static final int COMMITS_MAX = 256;

    /** A write's result and its recipient. */
    record Answer(Executor executor, Consumer<WriteResult> done, WriteResult result) {}

    private record Commit(List<Answer> answers, long bytes, boolean needsSync) {}

    private final PayloadStore payloads;
    private final WriteProgress progress;
    private final Failure failure;
    private final Thread thread;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Oldest first. A commit is removed when its callers have been answered. */
    private final List<Commit> commits = new ArrayList<>();

    private long bytes;
    private boolean isClosed;

    public SyncThread(String name, PayloadStore payloads, WriteProgress progress, Failure failure) {
        this.progress = progress;
        this.payloads = payloads;
        this.failure = failure;
        this.thread = Thread.ofPlatform().name(name).start(this::run);
    }

    boolean isBusy() {
        lock.lock();
        try {
            return !commits.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Queues a commit whose record has been written. Blocks while the backlog is too large.
     *
     * @param needsSync false if it only has to wait for earlier commits
     */
    void add(List<Answer> answers, long commitBytes, boolean needsSync) {
        lock.lock();
        try {
            commits.add(new Commit(answers, commitBytes, needsSync));
            bytes += commitBytes;
            changed.signalAll();
            while (bytes > BYTES_MAX || commits.size() > COMMITS_MAX) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        Callbacks callbacks = new Callbacks(failure);
        for (List<Commit> taken = next(List.of()); !taken.isEmpty(); taken = next(taken)) {
            sync(taken);
            for (Commit commit : taken) {
                deliver(commit.answers, callbacks, failure);
                progress.onComplete(commit.answers.size());
            }
            callbacks.flush();
        }
    }

    private void sync(List<Commit> taken) {
        boolean needsSync = false;
        for (Commit commit : taken) {
            needsSync |= commit.needsSync;
        }
        try {
            if (needsSync && !failure.isSet()) {
                payloads.fsync();
            }
        } catch (IOException | RuntimeException | Error e) {
            failure.set("writing failed: " + e, e);
        }
    }

    /** Delivers results. Once the device has failed, every write fails. */
    static void deliver(List<Answer> answers, Callbacks callbacks, Failure failure) {
        for (Answer answer : answers) {
            WriteResult result = failure.isSet() ? failure.result() : answer.result;
            callbacks.add(answer.executor, () -> answer.done.accept(result));
        }
    }

    /** Returns the next commits, or none once closed and drained. */
    private List<Commit> next(List<Commit> answered) {
        lock.lock();
        try {
            for (Commit commit : answered) {
                bytes -= commit.bytes;
            }
            commits.subList(0, answered.size()).clear();
            changed.signalAll();
            while (commits.isEmpty() && !isClosed) {
                changed.awaitUninterruptibly();
            }
            return List.copyOf(commits);
        } finally {
            lock.unlock();
        }
    }

    /** Thread-safe. */
    public boolean is(Thread other) {
        return thread.equals(other);
    }

    /** Completes the queued commits, and stops. */
    void close() {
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
