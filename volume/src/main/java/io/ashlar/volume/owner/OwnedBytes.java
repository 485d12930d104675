package io.ashlar.volume.owner;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The data of all parts that this node holds as owner (docs/protocol.md, "Bounded memory"). Shared
 * by its loops. Thread-safe.
 */
public final class OwnedBytes {
    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    public OwnedBytes(long max) {
        this.max = max;
    }

    void add(OwnedPart part) {
        bytes.addAndGet(part.message.action().dataBytes());
    }

    void remove(OwnedPart part) {
        bytes.addAndGet(-part.message.action().dataBytes());
    }

    boolean isOver() {
        return bytes.get() > max;
    }
}
