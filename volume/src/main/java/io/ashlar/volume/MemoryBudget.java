package io.ashlar.volume;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of in-flight command data across all of a node's sessions, for both protocols.
 * Each session may hold half as much as remains free, so there is always space for a new one.
 * Switches share a buffer among their ports with the same dynamic thresholds. Thread-safe.
 */
public final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Creates an empty share for a session. */
    public Share share() {
        return new Share();
    }

    /** Returns the bytes in use. */
    public long used() {
        return used.get();
    }

    /** Owned by the session's shard. */
    public final class Share {
        private long held;

        private Share() {}

        /**
         * A session that holds nothing may take all remaining space, so that one command can always
         * run.
         */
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

        /** Accounts for unsolicited data that has already arrived, even beyond the budget. */
        public void take(long bytes) {
            held += bytes;
            used.addAndGet(bytes);
        }

        /** Whether {@link #take} has exceeded the node's budget. */
        public boolean isOverdrawn() {
            return used.get() > bytesMax;
        }

        public void release(long bytes) {
            held -= bytes;
            used.addAndGet(-bytes);
        }
    }
}
