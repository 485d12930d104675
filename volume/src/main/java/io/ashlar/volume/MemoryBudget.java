package io.ashlar.volume;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Data of commands in progress over all sessions of a node, whatever their protocol, in bytes. Each
 * session may hold half as much as is left, so however many ask for all of it, there is room for
 * one that comes later: the dynamic thresholds with which switches share a buffer among their
 * ports. Safe for any thread.
 */
public final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** What one session holds: nothing yet. */
    public Share share() {
        return new Share();
    }

    /** Bytes taken now. */
    public long used() {
        return used.get();
    }

    /** Owned by the session's shard. */
    public final class Share {
        private long held;

        private Share() {}

        /** A session that holds nothing may take all that is left: one command can always run. */
        public boolean tryTake(long bytes) {
            if (bytes == 0) {
                return true;
            }
            long left = bytesMax - used.addAndGet(bytes);
            boolean isFair = held == 0 || held + bytes <= left / 2;
            if (left >= 0 && isFair) {
                held += bytes;
                return true;
            }
            used.addAndGet(-bytes);
            return false;
        }

        /** For data that has arrived unasked, whether or not there is room for it. */
        public void take(long bytes) {
            held += bytes;
            used.addAndGet(bytes);
        }

        /** Whether {@link #take} has exceeded the node's budget. */
        public boolean isOverdrawn() {
            return used.get() > bytesMax;
        }

        public void giveBack(long bytes) {
            held -= bytes;
            used.addAndGet(-bytes);
        }
    }
}
