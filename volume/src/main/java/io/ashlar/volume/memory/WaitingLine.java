package io.ashlar.volume.memory;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO of connections that wait for a {@link MemoryBudget}. Each is represented by the callback
 * that wakes it, which may run on any thread and must not block. Thread-safe.
 */
final class WaitingLine {
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
    private volatile @Nullable Runnable first;

    /** Whether no other connection is ahead of this one. */
    boolean isTurnOf(Runnable connection) {
        Runnable now = first;
        return now == null || now == connection;
    }

    synchronized void join(Runnable connection) {
        waiting.add(connection);
        first = waiting.getFirst();
    }

    void leave(Runnable connection) {
        synchronized (this) {
            waiting.remove(connection);
            first = waiting.isEmpty() ? null : waiting.getFirst();
        }
        wakeFirst();
    }

    void wakeFirst() {
        Runnable now = first;
        if (now != null) {
            now.run();
        }
    }
}
