package io.ashlar.nvme.transport.verbs;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/** Native memory and objects with one lifetime, which are destroyed in reverse order. */
final class NativeObjects implements AutoCloseable {
    private final Verbs verbs;
    private final Arena arena = Arena.ofShared();
    private final ArrayDeque<Runnable> destructors = new ArrayDeque<>();

    NativeObjects(Verbs verbs) {
        this.verbs = verbs;
    }

    /** Returns zeroed memory that is aligned to a cache line. */
    MemorySegment allocate(long bytes) {
        return arena.allocate(bytes, 64);
    }

    /** Returns the object, which {@link #close} will pass to the named function. */
    long own(long object, String destructor) {
        onClose(() -> verbs.call(destructor, object));
        return object;
    }

    void onClose(Runnable destructor) {
        destructors.addFirst(destructor);
    }

    @Override
    public void close() {
        destructors.forEach(Runnable::run);
        arena.close();
    }
}
