package io.ashlar.volume.transport;

import io.ashlar.volume.memory.HostOutput;
import io.ashlar.volume.memory.MemoryBudget;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the buffers that one connection has not sent yet, by their capacity, and detects a
 * host that reads slowly. Confined to the channel's event loop.
 */
public final class UnsentOutput implements HostOutput {
    private static final long HIGH_BYTES = 8 << 20;
    private static final long LOW_BYTES = 2 << 20;

    /** The high-water mark while the node's budget is exceeded. */
    private static final long OVERDRAWN_BYTES = 64 << 10;

    /** A buffer that waits longer for the socket marks the host as slow. */
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The mark must outlast the bursts in which the kernel accepts a slow reader's output. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanos;
    private MemoryBudget.@Nullable Share share;
    private long bytes;
    private boolean isWritable = true;
    private boolean hasSentLate;
    private long lateNanos;

    /** When the last buffer was sent, or the first was added after that. */
    private long progressNanos;

    public UnsentOutput(LongSupplier nanos) {
        this.nanos = nanos;
        this.lateNanos = nanos.getAsLong() - SLOW_NANOS;
    }

    @Override
    public void chargeTo(MemoryBudget.Share memory) {
        share = memory;
        memory.take(bytes);
    }

    /** Accounts for a buffer. Returns the time, for {@link #onSent}. */
    public long add(int capacity) {
        long now = nanos.getAsLong();
        if (bytes == 0) {
            progressNanos = now;
        }
        bytes += capacity;
        if (share != null) {
            share.take(capacity);
        }
        if (bytes > highBytes()) {
            isWritable = false;
        }
        return now;
    }

    private long highBytes() {
        return share != null && share.isOverdrawn() ? OVERDRAWN_BYTES : HIGH_BYTES;
    }

    /** Accounts for a buffer that was sent or dropped. */
    public void remove(int capacity) {
        bytes -= capacity;
        if (share != null) {
            share.release(capacity);
        }
        if (!isWritable && bytes <= Math.min(LOW_BYTES, highBytes())) {
            isWritable = true;
        }
    }

    /** The socket has accepted a buffer that was added at this time. */
    public void onSent(long addedNanos) {
        progressNanos = nanos.getAsLong();
        if (progressNanos - addedNanos > LATE_NANOS) {
            hasSentLate = true;
            lateNanos = progressNanos;
        }
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public boolean isDrained() {
        return bytes == 0;
    }

    @Override
    public boolean isSlow() {
        long now = nanos.getAsLong();
        return now - lateNanos < SLOW_NANOS || (bytes > 0 && now - progressNanos > LATE_NANOS);
    }

    /** Whether the host has made space in a full socket since the last call. */
    boolean takeProgress() {
        boolean result = hasSentLate;
        hasSentLate = false;
        return result;
    }
}
