package io.ashlar.metadata.failover;

import java.util.Locale;

/**
 * The timers that decide when a process counts as failed (ADR 8). A process may change from one set
 * to the other at any time, so read them at each use. Times are in nanoseconds.
 */
public enum FailoverTimers {
    STANDARD(250, 1_500, 2_000),
    FAST(100, 400, 500);

    private static final long MILLI = 1_000_000L;
    private static final long SILENCE_NANOS_MAX = 1_000 * MILLI;

    private final long heartbeatNanos;
    private final long leaseNanos;
    private final long graceNanos;

    FailoverTimers(long heartbeatMillis, long leaseMillis, long graceMillis) {
        this.heartbeatNanos = heartbeatMillis * MILLI;
        this.leaseNanos = leaseMillis * MILLI;
        this.graceNanos = graceMillis * MILLI;
    }

    /** The name in the API. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The heartbeat interval. */
    public long heartbeatNanos() {
        return heartbeatNanos;
    }

    /** How long an answered heartbeat lets a primary serve reads, from when it was sent. */
    public long leaseNanos() {
        return leaseNanos;
    }

    /**
     * How long a secondary waits after answering a heartbeat before it requests a takeover. Exceeds
     * the lease by more than the clock drift in that time.
     */
    public long graceNanos() {
        return graceNanos;
    }

    /**
     * After this time without heartbeats, a node reports a peer as unheard, or itself as isolated.
     */
    public long silenceNanos() {
        return Math.min(leaseNanos, SILENCE_NANOS_MAX);
    }

    /**
     * The duration of a secondary's read lease: half a lease, so that a primary whose own lease is
     * a heartbeat old can still grant one.
     */
    public long readLeaseNanos() {
        return leaseNanos / 2;
    }
}
