package io.ashlar.replication.lease;

import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.replication.PgRules;

/**
 * Releases the leases of a process that stays isolated, so that its peers need not wait for the
 * grace period (docs/dev/protocol.md, "Released leases"). Owned by the liveness shard.
 */
public final class LeaseRelease {
    private static final long READ_LEASE_NANOS = FailoverTimers.STANDARD.readLeaseNanos();

    /** From the first heartbeat that announces the isolation: a read lease, and the clock drift. */
    public static final long DELAY_NANOS = READ_LEASE_NANOS + READ_LEASE_NANOS / 15;

    /** A process that was paused is isolated only until it has read its peers' replies. */
    private static final int HEARTBEATS_MIN = 4;

    private final Leases leases;
    private final PgRules rules;
    private int heartbeats;
    private long sinceNanos;
    private volatile long isolatedNanos = Long.MIN_VALUE;
    private volatile boolean staysIsolated;

    public LeaseRelease(Leases leases, PgRules rules) {
        this.leases = leases;
        this.rules = rules;
    }

    /** Whether the isolation has lasted. Thread-safe. */
    public boolean staysIsolated() {
        return staysIsolated;
    }

    /**
     * Whether this process acts on a peer's release. After an outage of the whole network, all have
     * released their leases, and the first to recover must not remove the others. Thread-safe.
     */
    public boolean acceptsReleases(long nowNanos) {
        long last = isolatedNanos;
        return last == Long.MIN_VALUE || nowNanos - last > DELAY_NANOS;
    }

    /** Whether the last heartbeat was the first that announced an isolation. */
    public boolean hasJustBegun() {
        return heartbeats == 1;
    }

    /**
     * Called before each heartbeat.
     *
     * @return whether the leases are released, which is to be sent after the heartbeat
     */
    public boolean onHeartbeat(boolean isIsolated, long nowNanos) {
        if (!isIsolated) {
            if (heartbeats > 0) {
                leases.cancelEnd();
            }
            heartbeats = 0;
            staysIsolated = false;
            return false;
        }
        isolatedNanos = nowNanos;
        if (heartbeats == 0) {
            sinceNanos = nowNanos;
            if (rules.has(PgRules.Rule.RELEASE_ENDS_LEASES)) {
                leases.endAt(nowNanos + READ_LEASE_NANOS);
            }
        }
        heartbeats = Math.min(heartbeats + 1, HEARTBEATS_MIN);
        staysIsolated = heartbeats == HEARTBEATS_MIN && nowNanos - sinceNanos >= DELAY_NANOS;
        if (staysIsolated && rules.has(PgRules.Rule.RELEASE_ENDS_LEASES)) {
            leases.release();
        }
        return staysIsolated && rules.has(PgRules.Rule.DEAF_IS_SILENT);
    }
}
