package io.ashlar.volume.owner.qos;

import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.statistics.IoKind;
import io.ashlar.volume.wire.PoolLoad;
import org.jspecify.annotations.Nullable;

/**
 * Limits the mean depth of one volume's reads and writes in flight to its weight's part of the
 * {@link PoolWindow} (ADR 48). A part that exceeds the window is admitted, and the excess delays
 * the next. The volume's shard admits parts, and the first loop measures.
 */
final class VolumeWindow {
    /** A part counts as its size in these units, rounded up. */
    private static final int UNIT_BYTES = 32 << 10;

    /** A part of this size may take twice the latency target. */
    private static final double LARGE_BYTES = 256 << 10;

    /** Bounds the effect of a failover on the mean latency, in multiples of the target. */
    private static final int LATENCY_FACTOR_MAX = 16;

    /** A part that has waited this long is admitted, so that no command fails for its age. */
    private static final long WAIT_NANOS_MAX = 1_000_000_000L;

    /** The most credit, as a duration of the window. It compensates for late timers. */
    private static final long CREDIT_NANOS = 2_000_000;

    private static final long DEBT_NANOS = 100_000_000;

    /**
     * A volume stays active for this long after a command, so that sporadic commands are protected
     * too.
     */
    private static final long ACTIVE_NANOS = 10_000_000_000L;

    private final PoolWindow pool;
    private final RateLimiter reserved = new RateLimiter();
    private VolumePriority priority = VolumePriority.DEFAULT;
    private volatile long targetNanos;

    private long inFlight;

    /** The integral of the window minus {@link #inFlight}, up to {@link #settledNanos}. */
    private double credit;

    private long settledNanos;
    private long admittedNanos;
    private boolean isActive;

    // Since the last measurement:
    private long measuredNanos;
    private double depthNanos;
    private double latencyNanos;
    private long completed;
    private boolean wasThrottled;

    VolumeWindow(PoolWindow pool) {
        this.pool = pool;
    }

    /**
     * Applies new settings, and returns whether they differ.
     *
     * @param newTargetNanos 0 for none, which admits everything
     */
    synchronized boolean set(VolumePriority newPriority, long newTargetNanos, long now) {
        if (newPriority.equals(priority) && newTargetNanos == targetNanos) {
            return false;
        }
        priority = newPriority;
        targetNanos = newTargetNanos;
        reserved.set(priority.reservedIops(), 0, now);
        return true;
    }

    boolean isFree(OwnedPart part) {
        return targetNanos == 0 || part.kind() == IoKind.OTHER;
    }

    private static int cost(OwnedPart part) {
        return Math.max(1, Math.ceilDiv(part.hostBytes(), UNIT_BYTES));
    }

    /** At least one small command may always be in flight. */
    private double window() {
        return Math.max(1, pool.perWeight() * priority.weight());
    }

    private void settle(long now) {
        double window = window();
        long nanos = Math.max(0, now - settledNanos);
        credit =
                Math.clamp(
                        credit + (window - inFlight) * nanos,
                        -window * DEBT_NANOS,
                        window * CREDIT_NANOS);
        depthNanos += (double) inFlight * nanos;
        settledNanos = now;
    }

    /** Returns how long a part must wait unless another one completes, or 0 if it may pass now. */
    long waitNanos(OwnedPart part, long now) {
        return isFree(part) ? 0 : waitForWindow(part, now);
    }

    private synchronized long waitForWindow(OwnedPart part, long now) {
        settle(now);
        double room = window() - inFlight;
        if (room > 0 && credit >= 0) {
            return 0;
        }
        wasThrottled = true;
        long wait = Math.max(0, part.nanos + WAIT_NANOS_MAX - now);
        if (room > 0) {
            wait = Math.min(wait, (long) Math.ceil(-credit / room));
        }
        return priority.reservedIops() == 0 ? wait : Math.min(wait, reserved.waitNanos(1, now));
    }

    void onAdmitted(OwnedPart part, long now) {
        // The pool's lock is taken without this one, since the pool calls measure.
        if (!isFree(part) && count(part, now)) {
            pool.add(this);
        }
    }

    /** Returns whether the volume has become active. */
    private synchronized boolean count(OwnedPart part, long now) {
        settle(now);
        part.windowCost = cost(part);
        inFlight += part.windowCost;
        if (reserved.waitNanos(1, now) == 0) {
            reserved.pay(part.windowCost, now);
        }
        admittedNanos = now;
        if (isActive) {
            return false;
        }
        isActive = true;
        restart(now);
        return true;
    }

    synchronized void onDecided(OwnedPart part, long now) {
        settle(now);
        inFlight -= part.windowCost;
        part.windowCost = 0;
        if (part.issuedNanos != 0) {
            latencyNanos +=
                    Math.min(
                            (double) LATENCY_FACTOR_MAX * targetNanos,
                            (now - part.issuedNanos) / (1 + part.hostBytes() / LARGE_BYTES));
            completed++;
        }
    }

    /** Returns its load since the last call, or null once it is no longer active. */
    synchronized @Nullable PoolLoad measure(int poolId, long now) {
        if (now - admittedNanos > ACTIVE_NANOS) {
            isActive = false;
            return null;
        }
        settle(now);
        var latency =
                completed == 0
                        ? PoolLoad.Latencies.NONE
                        : new PoolLoad.Latencies(1, Math.round(latencyNanos / completed));
        double depth = depthNanos / Math.max(1, now - measuredNanos);
        var load =
                new PoolLoad(
                        poolId,
                        1,
                        depth,
                        latency,
                        wasThrottled ? PoolLoad.Latencies.NONE : latency,
                        depth / priority.weight(),
                        PoolWindow.OPEN);
        restart(now);
        return load;
    }

    private void restart(long now) {
        measuredNanos = now;
        depthNanos = 0;
        latencyNanos = 0;
        completed = 0;
        wasThrottled = false;
    }
}
