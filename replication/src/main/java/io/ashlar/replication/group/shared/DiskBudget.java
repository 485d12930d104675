package io.ashlar.replication.group.shared;

import io.ashlar.common.time.Clock;
import io.ashlar.replication.ScrubSettings;

/** The share of one device that the background jobs of all its groups may use. Thread-safe. */
public final class DiskBudget {
    private static final int MERGES_MAX = 2;

    /** A count takes at most one in this many parts of the device's time. */
    private static final int COUNT_PARTS = 10;

    private static final int PERIODIC_COUNT_PARTS = 100;

    /**
     * After a pause, requested counts run for this long without throttling, so that small changes
     * are counted at once.
     */
    private static final long COUNT_BURST_NANOS = 1_000_000_000L;

    private final Clock clock;
    private final CopyBudget copies;
    private final ScrubBudget scrubs;
    private final Turns<Pace> merges = new Turns<>(MERGES_MAX);
    private final Turns<Pace> counts = new Turns<>(1);

    /** The times until which the two kinds of counts have used their shares. */
    private long countedUntilNanos;

    private long periodicUntilNanos;

    /**
     * @param copies knows whether hosts are waiting
     */
    public DiskBudget(Clock clock, CopyBudget copies, ScrubSettings scrub) {
        this.clock = clock;
        this.copies = copies;
        this.scrubs = new ScrubBudget(scrub, copies::yields);
        this.periodicUntilNanos = clock.nanos();
        this.countedUntilNanos = periodicUntilNanos - COUNT_BURST_NANOS * COUNT_PARTS;
    }

    /** Scrubs have a deadline, so they are limited by bytes. */
    public ScrubBudget scrubs() {
        return scrubs;
    }

    /** Runs a step, after taking a turn if its pace needs one. */
    public void start(Pace pace, Turn turn, Runnable step) {
        switch (pace) {
            case UNPACED, YIELDING -> step.run();
            case MERGE -> turn.take(merges, Pace.MERGE, step);
            case COUNT, PERIODIC_COUNT -> turn.take(counts, Pace.COUNT, step);
        }
    }

    /** Accounts for a step that has just ended, and returns the pause before the job's next. */
    public synchronized long charge(Pace pace, long beganNanos) {
        long now = clock.nanos();
        long tookNanos = now - beganNanos;
        return switch (pace) {
            case UNPACED -> 0;
            case YIELDING, MERGE -> copies.yields() ? tookNanos : 0;
            case COUNT -> {
                long earliest = now - COUNT_BURST_NANOS * COUNT_PARTS;
                countedUntilNanos = Math.max(earliest, countedUntilNanos) + tookNanos * COUNT_PARTS;
                yield Math.max(0, countedUntilNanos - now);
            }
            case PERIODIC_COUNT -> {
                periodicUntilNanos =
                        Math.max(beganNanos, periodicUntilNanos) + tookNanos * PERIODIC_COUNT_PARTS;
                yield periodicUntilNanos - now;
            }
        };
    }
}
