package io.ashlar.chunkstore.journal;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Epoch-based reclamation for pages. Readers register in the current one of two epochs. To reuse
 * pages that the index no longer references, the writer starts the other epoch and waits until the
 * old one has no readers.
 */
final class Readers {
    private final AtomicIntegerArray inside = new AtomicIntegerArray(2);
    private volatile int room;

    /** Registers a reader, before it looks up a page. Pass the result to {@link #leave}. */
    int enter() {
        while (true) {
            int entered = room;
            inside.incrementAndGet(entered);
            if (entered == room) {
                return entered;
            }
            inside.decrementAndGet(entered);
        }
    }

    /** Unregisters a reader, after it has read the page. */
    void leave(int entered) {
        inside.decrementAndGet(entered);
    }

    /** Starts a new reader epoch, and returns the previous one. */
    int turn() {
        int former = room;
        room = 1 - former;
        return former;
    }

    boolean isEmpty(int which) {
        return inside.get(which) == 0;
    }
}
