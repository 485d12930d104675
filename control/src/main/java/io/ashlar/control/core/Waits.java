package io.ashlar.control.core;

import io.ashlar.common.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/** Waits with a deadline. An interrupt ends the wait like a timeout, and stays set. */
public final class Waits {
    private Waits() {}

    /** The result of a future that does not fail; empty after the timeout. */
    public static <T> Optional<T> result(Scheduler clock, Future<T> future, Duration timeout) {
        try {
            return Optional.of(clock.get(future, timeout.toNanos()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Returns false if it was interrupted. */
    public static boolean sleep(Scheduler clock, long nanos) {
        try {
            clock.sleep(nanos);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
