package io.ashlar.replication.transport;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes in all send queues of a process. Senders are admitted against budgets that keep them
 * below the limit, which is only a last resort against running out of memory. Thread-safe.
 */
final class QueueMemory {
    /**
     * The limit in budgets. Writes of this node's hosts and of its volumes take one budget each,
     * and those of other owners half of one, times two secondaries. Replies to reads take one.
     */
    private static final int BUDGETS = 6;

    /** For catch-up and repairs, which have budgets of their own. */
    private static final long BACKGROUND_BYTES = 64 << 20;

    private final long budgetBytes;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger queues = new AtomicInteger();

    QueueMemory(long budgetBytes, long bytesMax) {
        this.budgetBytes = budgetBytes;
        this.bytesMax = bytesMax;
    }

    static QueueMemory forBudget(long budgetBytes) {
        return new QueueMemory(budgetBytes, BUDGETS * budgetBytes + BACKGROUND_BYTES);
    }

    long budgetBytes() {
        return budgetBytes;
    }

    long bytes() {
        return bytes.get();
    }

    void onOpened() {
        queues.incrementAndGet();
    }

    void onClosed(long held) {
        queues.decrementAndGet();
        release(held);
    }

    /**
     * Fails if the limit is exceeded and this queue has at least the average length, so that a
     * stream never ends for the backlog of others.
     *
     * @param held the queue's bytes so far
     */
    boolean tryTake(long held, long more) {
        long total = bytes.addAndGet(more);
        if (total > bytesMax && (held + more) * queues.get() >= total) {
            release(more);
            return false;
        }
        return true;
    }

    void release(long less) {
        bytes.addAndGet(-less);
    }
}
