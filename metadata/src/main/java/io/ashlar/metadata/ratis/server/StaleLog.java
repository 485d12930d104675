package io.ashlar.metadata.ratis.server;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;

/**
 * Detects that the cluster commits entries while this node's commit index does not advance.
 *
 * <p>It needs repeated reports from a working leader or its followers. So an idle cluster is not
 * stale, and neither is one without a quorum, where no other node could take over this node's
 * roles. It counts checks instead of time, so a pause of the process counts as one check.
 *
 * <p>{@link #check} is for one thread; the rest is thread-safe.
 */
public final class StaleLog {
    /** From the first report that this node is behind to the one that makes it stale. */
    static final int CHECKS_TO_STALE = 10;

    /** Without a report for so long, the cluster may have lost its leader. */
    static final int CHECKS_TO_FORGET = 20;

    /** Doubles with each restart, so that a slow snapshot transfer can finish. */
    static final int CHECKS_TO_RESTART = 60;

    /** What the engine should do after a check. */
    public enum Remedy {
        NONE,
        /** Replace the outgoing connections. */
        RECONNECT,
        /** Restart Ratis, which also closes the incoming connections. */
        RESTART
    }

    private final AtomicLong reported = new AtomicLong(-1);
    private final AtomicLong reportedMax = new AtomicLong(-1);
    private volatile boolean isStale;
    private long committedMax = -1;
    private long checksBehind;
    private int checksWithoutReport;
    private long restartCheck = CHECKS_TO_RESTART;

    /** Adds this to a server's parameters, which hand it to {@link GuardedGrpc}. */
    public Parameters addTo(Parameters parameters) {
        parameters.put(StaleLog.class.getName(), this, StaleLog.class);
        return parameters;
    }

    static StaleLog of(Parameters server) {
        return server.getNonNull(StaleLog.class.getName(), StaleLog.class);
    }

    /** Records the commit index of a leader, or of a node that is in contact with one. */
    public void report(long committed) {
        reported.accumulateAndGet(committed, Math::max);
        reportedMax.accumulateAndGet(committed, Math::max);
    }

    /** The highest commit index that was ever reported. */
    public long committedElsewhere() {
        return reportedMax.get();
    }

    public boolean isStale() {
        return isStale;
    }

    /**
     * @param committed this node's commit index; it falls when Ratis restarts
     */
    public Remedy check(long committed) {
        boolean hasAdvanced = committed > committedMax;
        committedMax = Math.max(committedMax, committed);
        boolean isBehind = reported.getAndSet(-1) > committedMax;
        checksWithoutReport = isBehind ? 0 : Math.min(checksWithoutReport + 1, CHECKS_TO_FORGET);
        if (hasAdvanced) {
            restartCheck = CHECKS_TO_RESTART;
        }
        if (hasAdvanced || checksWithoutReport == CHECKS_TO_FORGET) {
            checksBehind = 0;
            isStale = false;
            return Remedy.NONE;
        }
        if (isBehind || checksBehind > 0) {
            checksBehind++;
        }
        if (!isBehind || checksBehind <= CHECKS_TO_STALE) {
            return Remedy.NONE;
        }
        if (!isStale) {
            isStale = true;
            return Remedy.RECONNECT;
        }
        if (checksBehind >= restartCheck) {
            restartCheck = 2 * checksBehind;
            return Remedy.RESTART;
        }
        return Remedy.NONE;
    }
}
