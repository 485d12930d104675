package io.ashlar.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * What was sent by one stream and is not in its socket yet: filled by any thread, emptied by the
 * event loop a batch at a time. It says when the loop must be woken: once per batch. The lock is
 * never held around I/O.
 *
 * <p>Small frames are copied into shared buffers, which is cheaper than a buffer and a write for
 * each. Large ones are not copied.
 */
final class SendQueue {
    /** Memory, in bytes, that may wait; a peer that is further behind is cut off. */
    static final long BYTES_MAX = 64L * 1024 * 1024;

    /** What a waiting buffer costs besides its capacity, in bytes: so that small ones count too. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private static final int COPIED_BYTES_MAX = 9 * 1024;

    /** In a run of small frames, each buffer is so many times as large as the one before. */
    private static final int GROWTH = 4;

    private static final int SHARED_BYTES_MIN = 512;
    private static final int SHARED_BYTES_MAX = 64 * 1024;

    enum Offer {
        /** The loop must be told. */
        WAKE,
        /** The loop knows already. */
        QUEUED,
        /** The stream is gone. */
        CLOSED,
        /** This frame was one too many: the queue takes no more. */
        OVERFLOW
    }

    private final long bytesMax;
    private ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    /** The last waiting buffer, if it is one for small frames. */
    private @Nullable ByteBuf shared;

    private long bytes;
    private boolean awake;
    private boolean closed;

    SendQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a sealed frame. It is borrowed, and its body must not change afterwards. */
    synchronized Offer offer(ByteBuf frame) {
        if (closed) {
            return Offer.CLOSED;
        }
        int length = frame.readableBytes();
        ByteBuf last = shared;
        if (length > COPIED_BYTES_MAX) {
            shared = null;
            return add(PeerFrame.share(ByteBufAllocator.DEFAULT, frame));
        }
        if (last != null && last.writableBytes() >= length) {
            last.writeBytes(frame, 0, length);
            return Offer.QUEUED;
        }
        int grown = last == null ? SHARED_BYTES_MIN : GROWTH * last.capacity();
        int capacity = Math.clamp(grown, length, SHARED_BYTES_MAX);
        shared =
                ByteBufAllocator.DEFAULT
                        .directBuffer(capacity, capacity)
                        .writeBytes(frame, 0, length);
        return add(shared);
    }

    private Offer add(ByteBuf frames) {
        if (bytes + cost(frames) > bytesMax) {
            closed = true;
            shared = null;
            frames.release();
            return Offer.OVERFLOW;
        }
        bytes += cost(frames);
        waiting.add(frames);
        Offer offer = awake ? Offer.QUEUED : Offer.WAKE;
        awake = true;
        return offer;
    }

    /**
     * Swaps all that waits for an empty queue. If nothing waits, the next {@link #offer} asks for
     * the loop again.
     */
    synchronized ArrayDeque<ByteBuf> take(ArrayDeque<ByteBuf> empty) {
        if (waiting.isEmpty()) {
            awake = false;
            return empty;
        }
        ArrayDeque<ByteBuf> taken = waiting;
        waiting = empty;
        shared = null;
        return taken;
    }

    /** Frames of this cost, in sum, are with the socket now. */
    synchronized void onWritten(long cost) {
        bytes -= cost;
    }

    /** Takes no more, and drops what waits. */
    void close() {
        ArrayDeque<ByteBuf> dropped;
        synchronized (this) {
            closed = true;
            shared = null;
            dropped = waiting;
            waiting = new ArrayDeque<>();
        }
        dropped.forEach(ByteBuf::release);
    }

    static int cost(ByteBuf frames) {
        return frames.capacity() + FRAME_OVERHEAD_BYTES;
    }
}
