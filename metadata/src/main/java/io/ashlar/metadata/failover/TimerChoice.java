package io.ashlar.metadata.failover;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses a process's {@link FailoverTimers} (docs/dev/protocol.md, "Failover timers"). A process
 * is <em>ready</em> for the fast timers if the cluster's setting and the delays that it has
 * measured allow them. It uses them while it and all peers that it hears are ready. This takes no
 * Raft entry, so it works when the fast timers themselves keep the cluster from committing one.
 *
 * <p>Safety does not depend on the choice. Thread-safe.
 */
public final class TimerChoice {
    private static final Logger LOG = LoggerFactory.getLogger(TimerChoice.class);
    private static final long MILLI = 1_000_000L;
    private static final long NEVER = Long.MIN_VALUE;

    /** With {@code auto}, a longer delay restarts the wait for the fast timers. */
    private static final long SHORT_DELAY_NANOS = 50 * MILLI;

    /** With {@code auto}, a longer delay ends the fast timers. */
    private static final long LONG_DELAY_NANOS = 100 * MILLI;

    /** Failure detection is suspended from a round trip of 200 ms on, with the fast timers. */
    private static final long TOLERATED_DELAY_NANOS = 150 * MILLI;

    /** With {@code fast}, how long the standard timers apply after a longer delay than that. */
    private static final long FALLBACK_NANOS = 3_000 * MILLI;

    /** With {@code auto}, the first wait. It doubles whenever a delay ends the fast timers. */
    public static final long WAIT_NANOS_MIN = Duration.ofMinutes(10).toNanos();

    /**
     * The longest wait. After as long without a long delay, the wait returns to its initial value.
     */
    private static final long WAIT_NANOS_MAX = Duration.ofDays(1).toNanos();

    /**
     * The contents of a heartbeat.
     *
     * @param timers those whose lease the sender will assume
     */
    public record Announcement(FailoverTimers timers, boolean isReady) {}

    private final Clock clock;

    /** When each peer last reported that it is not ready. */
    private final Map<NodeId, Long> unreadyNanos = new HashMap<>();

    private volatile FailoverMode mode = FailoverMode.STANDARD;
    private long waitNanos = WAIT_NANOS_MIN;
    private long waitingSinceNanos = NEVER;
    private boolean hasWaited;
    private long longDelayNanos = NEVER;
    private long untoleratedNanos = NEVER;
    private volatile FailoverTimers timers = FailoverTimers.STANDARD;

    public TimerChoice(Clock clock) {
        this.clock = clock;
    }

    public FailoverTimers timers() {
        return timers;
    }

    /** The cluster's setting, as of the last update. */
    public FailoverMode mode() {
        return mode;
    }

    /**
     * Records a heartbeat's round trip, or how late a timer ran. A failed peer causes no sample, so
     * its failover keeps the fast timers.
     */
    public void onDelay(long delayNanos) {
        if (delayNanos > SHORT_DELAY_NANOS) {
            onNotableDelay(delayNanos);
        }
    }

    private synchronized void onNotableDelay(long delayNanos) {
        long now = clock.nanos();
        waitingSinceNanos = now;
        if (delayNanos > TOLERATED_DELAY_NANOS) {
            untoleratedNanos = now;
        }
        if (delayNanos > LONG_DELAY_NANOS) {
            if (longDelayNanos != NEVER && now - longDelayNanos > WAIT_NANOS_MAX) {
                waitNanos = WAIT_NANOS_MIN;
            }
            if (mode == FailoverMode.AUTO && timers == FailoverTimers.FAST) {
                waitNanos = Math.min(2 * waitNanos, WAIT_NANOS_MAX);
            }
            longDelayNanos = now;
            hasWaited = false;
        }
        if (timers == FailoverTimers.FAST && !isReady(now)) {
            use(FailoverTimers.STANDARD, "a delay of " + delayNanos / MILLI + " ms");
        }
    }

    /** Records the contents of a peer's heartbeat. */
    public synchronized void onPeer(NodeId peer, boolean isReady) {
        if (isReady) {
            unreadyNanos.remove(peer);
        } else {
            unreadyNanos.put(peer, clock.nanos());
        }
    }

    /** Chooses the timers. Called before each heartbeat. */
    public synchronized Announcement update(ControlState view) {
        long now = clock.nanos();
        mode = view.administration().failover();
        if (waitingSinceNanos == NEVER) {
            waitingSinceNanos = now;
        }
        hasWaited |= now - waitingSinceNanos >= waitNanos;
        unreadyNanos.values().removeIf(at -> now - at > FailoverTimers.STANDARD.graceNanos());
        boolean isReady = isReady(now);
        FailoverTimers next =
                isReady && unreadyNanos.isEmpty() ? FailoverTimers.FAST : FailoverTimers.STANDARD;
        if (next != timers) {
            use(
                    next,
                    isReady && !unreadyNanos.isEmpty()
                            ? "as on " + new TreeSet<>(unreadyNanos.keySet())
                            : "the setting is " + mode.label());
        }
        return new Announcement(next, isReady);
    }

    private boolean isReady(long now) {
        return switch (mode) {
            case AUTO -> hasWaited;
            case FAST -> untoleratedNanos == NEVER || now - untoleratedNanos > FALLBACK_NANOS;
            case STANDARD -> false;
        };
    }

    private void use(FailoverTimers next, String reason) {
        timers = next;
        LOG.info("the failover timers are now {}: {}", next.label(), reason);
    }
}
