package io.ashlar.chunkstore.journal;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Epoch-based reclamation for pages. Readers register in the current one of two epochs. To reuse
 * pages that the index no longer references, the writer starts the other epoch and waits until the
 * old one has no readers.
 */
final class ReaderEpochs {
    private final AtomicIntegerArray readers = new AtomicIntegerArray(2);
    private volatile int epoch;

    /** Registers a reader, before it looks up a page. Pass the result to {@link #leave}. */
    int enter() {
        while (true) {
            int entered = epoch;
            readers.incrementAndGet(entered);
            if (entered == epoch) {
                return entered;
            }
            readers.decrementAndGet(entered);
        }
    }

    /** Unregisters a reader, after it has read the page. */
    void leave(int entered) {
        readers.decrementAndGet(entered);
    }

    /** Starts a new reader epoch, and returns the previous one. */
    int advance() {
        int former = epoch;
        epoch = 1 - former;
        return former;
    }

    boolean isEmpty(int which) {
        return readers.get(which) == 0;
    }
}
