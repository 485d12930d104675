package io.ashlar.volume.ingress.order;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntSupplier;

/**
 * Bounds the age of one host connection's bytes (docs/dev/protocol.md, "Tickets"), in arrival
 * numbers of {@link TicketBook}. Owned by the connection's shard.
 *
 * <p>Bytes wait in the socket while the process is paused, and a pause can occur between a read and
 * the next statement. So a read that empties the queue is dated with a number taken <em>before</em>
 * it, and that date applies only to the bytes of later reads.
 */
public final class ReceiveMarks {
    private static final int MARKS_MAX = 64;

    /** When {@code total} bytes had been read, the tickets up to {@code arrival} had arrived. */
    private record Mark(long total, long arrival) {}

    private final IntSupplier receiveBufferBytes;
    private final Deque<Mark> marks = new ArrayDeque<>();

    /** Total bytes read. */
    private long total;

    /** The newest arrival number sampled on this shard before the next read. */
    private long sampled;

    /** The lower bound for the bytes of later reads, from reads that emptied the queue. */
    private long empty;

    /** The lower bound for the current read's bytes. */
    private long usable;

    /**
     * @param receiveBufferBytes the largest receive buffer that the socket has had
     * @param arrivals the arrival number at login, which precedes the host's first command
     */
    public ReceiveMarks(IntSupplier receiveBufferBytes, long arrivals) {
        this.receiveBufferBytes = receiveBufferBytes;
        this.sampled = arrivals;
        this.empty = arrivals;
        this.usable = arrivals;
    }

    /** Takes a sample between two reads. */
    public void onPause(long arrivals) {
        sampled = Math.max(sampled, arrivals);
    }

    public void onReceived(int bytes, boolean isQueueEmpty, long arrivals) {
        long readStart = total;
        total += bytes;
        usable = Math.max(usable, empty);
        // The queue holds at most one buffer, so bytes beyond that had not arrived at the mark.
        long buffer = receiveBufferBytes.getAsInt();
        while (!marks.isEmpty() && marks.getFirst().total + buffer <= readStart) {
            usable = Math.max(usable, marks.removeFirst().arrival);
        }
        if (isQueueEmpty) {
            empty = Math.max(empty, sampled);
        }
        onPause(arrivals);
        Mark last = marks.peekLast();
        if (last == null || total - last.total >= buffer / (MARKS_MAX / 2)) {
            if (marks.size() >= MARKS_MAX) {
                marks.removeLast();
            }
            marks.addLast(new Mark(total, arrivals));
        }
    }

    /**
     * Handles the reply to a ping that was sent at this arrival number. Later bytes are newer than
     * that.
     */
    public void onAnswered(long arrivalsWhenSent) {
        usable = Math.max(usable, arrivalsWhenSent);
        empty = Math.max(empty, arrivalsWhenSent);
    }

    public long stamp() {
        return usable;
    }
}
