package io.ashlar.replication.group.shared;

import io.ashlar.common.PgId;
import io.ashlar.replication.ScrubSettings;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Paces the scrubs of the primaries on one device. Thread-safe; each method is one short critical
 * section.
 *
 * <p>A device's passes share a rate that covers all its data within the deep interval, even if this
 * node is the primary of all its groups. To yield to host I/O, a pass also pauses after each step
 * for a multiple of the step's duration. As a pass gets late, the rate rises and that pause
 * vanishes. A requested pass is paced only while hosts are waiting.
 */
public final class ScrubBudget {
    /** A scheduled pass that is on time pauses for this multiple of each step's duration. */
    private static final int BACKGROUND_DELAY_FACTOR = 4;

    /** Leaves time for the light passes, which read 7/16 of the data in a week. */
    private static final double HEADROOM = 1.5;

    /** A pass has reached its full speed when it is late by this part of the deep interval. */
    private static final double LATE_PART = 1.0 / 7;

    /** The multiple of the regular rate at full speed. */
    private static final int LATE_RATE_FACTOR = 3;

    private static final long SECOND = 1_000_000_000L;

    /** A waiting group asks once a second. One that has stopped asking loses its turn. */
    private static final long TURN_NANOS = 3 * SECOND;

    /** The waiting group that has been due for the longest. */
    private record Next(PgId pg, long dueNanos, long askedNanos) {}

    private final ScrubSettings settings;
    private final BooleanSupplier areHostsWaiting;
    private final Turns<ScrubBudget> requested;
    private int scheduled;

    private @Nullable Next next;
    private long freeNanos = Long.MIN_VALUE;

    ScrubBudget(ScrubSettings settings, BooleanSupplier areHostsWaiting) {
        this.settings = settings;
        this.areHostsWaiting = areHostsWaiting;
        this.requested = new Turns<>(settings.passesMax());
    }

    /** Runs the task when a job's pass may start. The turn must be released after the pass. */
    public void awaitRequested(Turn turn, Runnable task) {
        turn.take(requested, this, task);
    }

    /**
     * Tries to start a scheduled pass; on success, {@link #endScheduled} must follow. Groups start
     * in the order in which they became due.
     */
    public synchronized boolean beginScheduled(PgId pg, long dueNanos, long nowNanos) {
        Next ahead = next;
        if (ahead != null
                && !ahead.pg.equals(pg)
                && ahead.dueNanos - dueNanos <= 0
                && nowNanos - ahead.askedNanos < TURN_NANOS) {
            return false;
        }
        boolean may = scheduled < settings.passesMax();
        scheduled += may ? 1 : 0;
        next = may ? null : new Next(pg, dueNanos, nowNanos);
        return may;
    }

    public synchronized void endScheduled() {
        scheduled--;
    }

    /** Accounts for a completed step, and returns the delay before the pass's next one. */
    public synchronized long delayNanos(long nowNanos, Step step) {
        if (step.isRequested && !areHostsWaiting.getAsBoolean()) {
            return 0;
        }
        double urgency = Math.clamp(step.lateNanos / (LATE_PART * settings.deepNanos()), 0, 1);
        double regular = HEADROOM * step.deviceBytes * SECOND / settings.deepNanos();
        double rate =
                Math.max(
                        step.isRequested ? settings.bytesPerSecondMax() : settings.bytesPerSecond(),
                        regular
                                * (step.isRequested
                                        ? LATE_RATE_FACTOR
                                        : 1 + (LATE_RATE_FACTOR - 1) * urgency));
        long from = freeNanos == Long.MIN_VALUE ? nowNanos : Math.max(freeNanos, nowNanos);
        freeNanos = from + (long) ((double) step.bytes * SECOND / rate);
        double pause = step.isRequested ? 1 : BACKGROUND_DELAY_FACTOR * (1 - urgency);
        return Math.max(freeNanos - nowNanos, (long) (pause * step.tookNanos));
    }

    /**
     * A completed step of a pass.
     *
     * @param bytes read from the device; unwritten blocks do not count
     * @param deviceBytes all data on the device
     * @param lateNanos since the pass became due
     */
    public record Step(
            long bytes, long tookNanos, long deviceBytes, long lateNanos, boolean isRequested) {}
}
