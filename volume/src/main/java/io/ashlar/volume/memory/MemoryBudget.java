package io.ashlar.volume.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that a node holds for its hosts, over both protocols: the data of commands in
 * progress, and responses that are not yet written to a socket (docs/dev/protocol.md, "Bounded
 * memory"). Thread-safe.
 *
 * <p>A session may hold half as much as remains free, so there is space for a new one. Switches
 * share a buffer among their ports with the same dynamic thresholds. Large commands stop earlier
 * than small ones, and a session's only small command may use a reserve beyond the limit.
 */
public final class MemoryBudget {
    /** Commands up to this size are small. */
    static final int SMALL_BYTES = 64 * 1024;

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    /** The part of {@link #used} that was admitted for slow readers. */
    private final AtomicLong usedBySlow = new AtomicLong();

    private final WaitingLine line = new WaitingLine();
    private final WaitingLine slowLine = new WaitingLine();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Creates an empty share for a session. */
    public Share share() {
        return new Share();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the bytes in use. */
    public long used() {
        return used.get();
    }

    private long withReserve() {
        return bytesMax + bytesMax / 8;
    }

    /** Whether enough is in use that slow readers must be restricted. */
    public boolean isContended() {
        return used.get() > bytesMax / 4;
    }

    /** Returns the line of connections that hold nothing and wait for memory. */
    WaitingLine line(boolean isSlow) {
        return isSlow ? slowLine : line;
    }

    /** Ends the accounting of a command that was admitted for a slow reader. */
    void releaseSlow(long bytes) {
        usedBySlow.addAndGet(-bytes);
        slowLine.wakeFirst();
    }

    private void subtract(long bytes) {
        if (used.addAndGet(-bytes) <= bytesMax) {
            // Slow readers first: they are limited to a half, and the others are not.
            if (usedBySlow.get() < bytesMax / 2) {
                slowLine.wakeFirst();
            }
            line.wakeFirst();
        }
    }

    /** Owned by the session's shard. */
    public final class Share {
        private long held;

        private Share() {}

        MemoryBudget budget() {
            return MemoryBudget.this;
        }

        /**
         * Takes memory within the session's threshold. A session that holds nothing may take all
         * remaining space.
         */
        public boolean tryTake(long bytes) {
            if (bytes == 0) {
                return true;
            }
            if (held == 0) {
                return takeUpTo(bytes, bytesMax);
            }
            long limit = bytes > SMALL_BYTES ? bytesMax - bytesMax / 4 : bytesMax;
            return takeUpTo(bytes, limit - 2 * (held + bytes));
        }

        /**
         * Like {@link #tryTake}, for all the memory that a command needs. Only such a command may
         * use the reserve: it releases the memory without waiting for more.
         */
        public boolean tryTakeWhole(long bytes) {
            return (held == 0 && bytes <= SMALL_BYTES)
                    ? takeUpTo(bytes, withReserve())
                    : tryTake(bytes);
        }

        /**
         * Takes memory of any size unless the budget is exceeded, so that a connection's only
         * command can always run eventually.
         *
         * @param isSlow whether it counts against the half that slow readers may hold, until {@link
         *     #releaseSlow}
         */
        boolean tryTakeFirst(long bytes, boolean isSlow) {
            if ((isSlow && usedBySlow.get() >= Math.max(1, bytesMax / 2))
                    || !takeUpTo(bytes, bytesMax + bytes)) {
                return false;
            }
            if (isSlow) {
                usedBySlow.addAndGet(bytes);
            }
            return true;
        }

        private boolean takeUpTo(long bytes, long limit) {
            for (long now = used.get(); now + bytes <= limit; now = used.get()) {
                if (used.compareAndSet(now, now + bytes)) {
                    held += bytes;
                    return true;
                }
            }
            return false;
        }

        /** Accounts for data that exists already, even beyond the budget. */
        public void take(long bytes) {
            held += bytes;
            used.addAndGet(bytes);
        }

        /** Whether the node's budget is exceeded. */
        public boolean isOverdrawn() {
            return used.get() > bytesMax;
        }

        public void release(long bytes) {
            if (bytes > 0) {
                held -= bytes;
                subtract(bytes);
            }
        }
    }
}
