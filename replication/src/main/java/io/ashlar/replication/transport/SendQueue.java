package io.ashlar.replication.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one stream that are not yet written to its socket. Any thread adds, and the event
 * loop removes in batches; it is woken once per batch. The lock is never held during I/O.
 *
 * <p>Small frames are copied into shared buffers, which is cheaper than a buffer and a write for
 * each. Large ones are not copied.
 */
final class SendQueue {
    /** Maximum queued bytes. A peer that falls further behind is disconnected. */
    static final long BYTES_MAX = 64L * 1024 * 1024;

    /** Accounted per buffer in addition to its capacity, so that small buffers count too. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private static final int COPIED_BYTES_MAX = 9 * 1024;

    /** In a run of small frames, each buffer is this many times larger than the previous one. */
    private static final int GROWTH = 4;

    private static final int SHARED_BYTES_MIN = 512;
    private static final int SHARED_BYTES_MAX = 64 * 1024;

    enum Offer {
        /** Queued; the caller must wake the loop. */
        WAKE,
        /** Queued; the loop is already awake. */
        QUEUED,
        /** The stream is closed. */
        CLOSED,
        /** The frame exceeded the limit, and the queue is now closed. */
        OVERFLOW
    }

    private final long bytesMax;
    private ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    /** The last queued buffer, if it collects small frames. */
    private @Nullable ByteBuf shared;

    private long bytes;
    private boolean awake;
    private boolean closed;

    SendQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a sealed frame. The caller still owns it, but must not modify its body. */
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
     * Swaps the queued buffers for an empty queue. If there are none, the next {@link #offer} wakes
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

    /** Accounts for frames, of this total cost, that were written to the socket. */
    synchronized void onWritten(long cost) {
        bytes -= cost;
    }

    /** Closes the queue and drops its contents. */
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
