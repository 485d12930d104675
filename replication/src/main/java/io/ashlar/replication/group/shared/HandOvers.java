package io.ashlar.replication.group.shared;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits this process's concurrent hand-overs. Each pauses its group for a few milliseconds, so
 * many at once would stall a volume that is striped over all groups. Thread-safe.
 */
public final class HandOvers {
    private final int most;
    private final AtomicInteger open = new AtomicInteger();

    /** The stage of a graceful shutdown. */
    public enum ShutdownStage {
        /** Not shutting down. */
        RUNNING,
        /** The shutdown is announced, and the process accepts no new primary roles. */
        ANNOUNCED,
        /** The process hands its primary roles over to any eligible member. */
        HANDING_OVER,
        /** The process also requests removal from its groups. */
        LEAVING_GROUPS
    }

    private volatile ShutdownStage leave = ShutdownStage.RUNNING;

    public HandOvers(int most) {
        this.most = most;
    }

    /** Advances the shutdown stage. */
    public void leave(ShutdownStage next) {
        leave = next;
    }

    /** Whether the shutdown has reached this stage. */
    public boolean isAt(ShutdownStage step) {
        return leave.compareTo(step) >= 0;
    }

    /**
     * Tries to acquire a slot, which must be released with {@link #end}.
     *
     * @param isSlow whether the primary is slow. Its groups already stall their volumes, so the
     *     limit would only prolong that
     */
    public boolean begin(boolean isSlow) {
        if (open.incrementAndGet() <= most || isSlow) {
            return true;
        }
        open.decrementAndGet();
        return false;
    }

    public void end() {
        open.decrementAndGet();
    }
}
