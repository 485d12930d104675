package io.ashlar.chunkstore.journal;

import io.ashlar.common.time.Clock;

/**
 * Busy-waits for an event before its thread sleeps, while such waits have recently been short. A
 * sleep and its wake-up take about as long as a read from flash (docs/adr/0037). Not thread-safe.
 */
public final class Polling {
    private static final long LIMIT_NANOS = 300_000;
    private static final int SKIPS_MAX = 1024;

    /** What is waited for. */
    public interface Event<E extends Exception> {
        boolean hasHappened() throws E;
    }

    private final Clock clock;

    /** How many waits are not polled after the next poll in vain. */
    private int backoff = 1;

    private int skips;

    public Polling(Clock clock) {
        this.clock = clock;
    }

    /** Whether to {@link #poll} for this wait. Called once for each. */
    public boolean isWorthwhile() {
        if (skips == 0) {
            return true;
        }
        skips--;
        return false;
    }

    /** Returns when the event has happened, or after the limit. */
    public <E extends Exception> void poll(Event<E> event) throws E {
        long begun = clock.nanos();
        boolean hasHappened = event.hasHappened();
        while (!hasHappened && clock.nanos() - begun < LIMIT_NANOS) {
            Thread.yield();
            hasHappened = event.hasHappened();
        }
        // A long yield means that other threads need the processor.
        if (clock.nanos() - begun < LIMIT_NANOS) {
            backoff = Math.ceilDiv(backoff, 2);
        } else {
            skips = backoff;
            backoff = Math.min(4 * backoff, SKIPS_MAX);
        }
    }
}
