package io.ashlar.csi.rpc;

import io.grpc.Deadline;
import io.grpc.Status.Code;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs one operation at a time for each key, such as a volume's id. Thread-safe, and not reentrant.
 */
public final class KeyLocks {
    private final Duration timeout;
    private final Set<Object> held = new HashSet<>();

    /**
     * @param timeout how long an operation waits for its turn before it fails with ABORTED
     */
    public KeyLocks(Duration timeout) {
        this.timeout = timeout;
    }

    public <T> T with(Object key, Calls.Handler<T> operation) throws IOException {
        acquire(key);
        try {
            Calls.checkNotCancelled();
            return operation.run();
        } finally {
            release(key);
        }
    }

    /** Skips the operation if another is in progress. */
    public void ifFree(Object key, Runnable operation) {
        if (tryAcquire(key)) {
            try {
                operation.run();
            } finally {
                release(key);
            }
        }
    }

    private synchronized boolean tryAcquire(Object key) {
        return held.add(key);
    }

    private synchronized void acquire(Object key) throws InterruptedIOException {
        Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
        while (!held.add(key)) {
            if (deadline.isExpired()) {
                throw new CsiException(
                        Code.ABORTED, "another operation on %s is in progress; try again", key);
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.timeRemaining(TimeUnit.NANOSECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }
    }

    private synchronized void release(Object key) {
        held.remove(key);
        notifyAll();
    }
}
