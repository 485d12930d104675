package io.ashlar.csi.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Paces a loop that polls or retries, with growing pauses and a time limit. Not thread-safe. */
public final class Backoff {
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Deadline deadline;
    private long pauseNanos = TimeUnit.MILLISECONDS.toNanos(100);

    public Backoff(Duration timeout) {
        deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Waits for the next attempt. Returns false if the time is up, or the current call is
     * cancelled.
     */
    public boolean pause() {
        if (deadline.isExpired()) {
            return false;
        }
        LockSupport.parkNanos(pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return !Context.current().isCancelled();
    }
}
