package io.ashlar.control.contents;

import io.ashlar.common.time.Scheduler;
import io.ashlar.control.core.Waits;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Throttles exports and imports while host I/O is queued: transfers then run one at a time, and
 * each is followed by a pause of its own duration. Thread-safe.
 */
public final class TransferThrottle {
    /**
     * After this wait a transfer runs concurrently with others, so that its client does not time
     * out.
     */
    private static final long WAIT_SECONDS_MAX = 2;

    private final Scheduler clock;
    private final BooleanSupplier isHostIoQueued;
    private final Semaphore turn = new Semaphore(1, true);

    /**
     * @param isHostIoQueued whether host I/O is queued now
     */
    public TransferThrottle(BooleanSupplier isHostIoQueued, Scheduler clock) {
        this.clock = clock;
        this.isHostIoQueued = isHostIoQueued;
    }

    /** Whether transfers are throttled now. */
    public boolean isActive() {
        return isHostIoQueued.getAsBoolean();
    }

    /** Runs one transfer, with throttling if needed. */
    public <T> T run(Supplier<T> piece) {
        boolean isAlone = isHostIoQueued.getAsBoolean() && awaitTurn();
        try {
            long begun = clock.nanos();
            T copied = piece.get();
            if (isHostIoQueued.getAsBoolean()) {
                Waits.sleep(clock, clock.nanos() - begun); // the transfer is complete anyway
            }
            return copied;
        } finally {
            if (isAlone) {
                turn.release();
            }
        }
    }

    private boolean awaitTurn() {
        try {
            return turn.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
