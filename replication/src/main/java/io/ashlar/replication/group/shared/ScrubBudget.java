package io.ashlar.replication.group.shared;

import io.ashlar.replication.ScrubSettings;

/**
 * Limits the number and rate of a process's scrubs. Thread-safe; each method is one short critical
 * section.
 *
 * <p>To yield to host I/O, a scrub pauses after each step for a multiple of the step's duration, so
 * the busier the disks are, the less it reads.
 */
public final class ScrubBudget {
    /** A scheduled scrub pauses for this multiple of each step's duration. */
    private static final int BACKGROUND_DELAY_FACTOR = 4;

    private static final long SECOND = 1_000_000_000L;

    private final ScrubSettings settings;
    private int running;
    private long freeNanos = Long.MIN_VALUE;

    public ScrubBudget(ScrubSettings settings) {
        this.settings = settings;
    }

    public ScrubSettings settings() {
        return settings;
    }

    /** Tries to start a pass; on success, {@link #end} must follow. */
    public synchronized boolean begin() {
        if (running >= settings.passesMax()) {
            return false;
        }
        running++;
        return true;
    }

    public synchronized void end() {
        running--;
    }

    /**
     * Accounts for a completed step.
     *
     * @param tookNanos its duration
     * @return the delay before the next step
     */
    public synchronized long delayNanos(
            long nowNanos, long bytes, long tookNanos, boolean isManual) {
        long rate = isManual ? settings.bytesPerSecondMax() : settings.bytesPerSecond();
        long from = freeNanos == Long.MIN_VALUE ? nowNanos : Math.max(freeNanos, nowNanos);
        freeNanos = from + bytes * SECOND / rate;
        long delay = (isManual ? 1 : BACKGROUND_DELAY_FACTOR) * tookNanos;
        return Math.max(freeNanos - nowNanos, delay);
    }
}
