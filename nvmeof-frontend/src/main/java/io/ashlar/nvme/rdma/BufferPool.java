package io.ashlar.nvme.rdma;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Registered buffers for RDMA READ and WRITE, shared by a portal's connections. Thread-safe. */
public final class BufferPool {
    /** Larger transfers use several buffers. */
    public static final int BUFFER_BYTES = 64 * 1024;

    /** A stack, since the buffer that was used last may still be in a CPU cache. */
    private final ArrayDeque<Region> free;

    public BufferPool(Region memory) {
        this.free = new ArrayDeque<>(memory.split(BUFFER_BYTES));
    }

    synchronized @Nullable Region tryTake() {
        return free.pollFirst();
    }

    synchronized void release(Region buffer) {
        free.addFirst(buffer);
    }
}
