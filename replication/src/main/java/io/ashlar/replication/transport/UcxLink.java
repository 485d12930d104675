package io.ashlar.replication.transport;

import io.ashlar.replication.transport.frames.PeerFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A link over UCX. The bytes travel one way in segments, an active message each. The receiver
 * acknowledges the segments that it has delivered. That limits what is in flight, and until then
 * the sender keeps the frames, so that TCP can repeat them.
 *
 * <pre>
 *  0  sent       8   segments that this end has sent before
 *  8  delivered  8   segments that this end has delivered
 * 16  bytes          up to 63 KiB; without any, it is a heartbeat and not a segment
 * </pre>
 */
final class UcxLink implements Link, UcxWorker.Listener {
    static final int HEADER_BYTES = 16;

    /** With all headers below 64 KiB: the queue in shared memory truncates a length to 16 bits. */
    static final int SEGMENT_BYTES_MAX = 63 * 1024;

    /** Segments in flight. With heartbeats they fit the queue that {@link UcxLibrary} sets up. */
    private static final int WINDOW = 32;

    private static final int SEGMENTS_PER_ACKNOWLEDGEMENT = 12;

    /** Maximum bytes queued behind the window. */
    private static final int BACKLOG_BYTES_MAX = 256 * 1024;

    /**
     * UCX has failed after this many consecutive ticks with traffic from the peer on TCP but none
     * on UCX.
     */
    private static final int MISSED_TICKS_MAX = 2;

    private static final int CONNECT_TICKS_MAX = 5;

    /** Frames that are not acknowledged. */
    private static final class Retained {
        private final ByteBuf frames;
        private final long firstSequence;
        private int copiedBytes;

        /** The segment with the last byte, once all are copied. */
        private long lastSegment;

        Retained(ByteBuf frames, long firstSequence) {
            this.frames = frames;
            this.firstSequence = firstSequence;
        }
    }

    private final Ucx.Medium medium;
    private final Link.Listener listener;
    private final boolean isSender;
    private final UcxWorker worker;
    private final ArrayDeque<Retained> inFlight = new ArrayDeque<>();
    private final ArrayDeque<Retained> backlog = new ArrayDeque<>();

    /** Copies of the segments received while delivery was paused; at most one window. */
    private final ArrayDeque<ByteBuf> held = new ArrayDeque<>();

    private long backlogBytes;
    private long nextSequence;
    private long sent;
    private long acknowledged;
    private long received;
    private long delivered;
    private long reportedDelivered;
    private int missedTicks;
    private boolean isHeartbeatDue;
    private boolean hasEndpoint;
    private boolean hasHeardPeer;
    private boolean isConnected;
    private boolean isReading;
    private boolean isBlocked;
    private boolean closed;

    private UcxLink(
            Ucx ucx,
            Ucx.Medium medium,
            EventLoopShard shard,
            Link.Listener listener,
            boolean isSender) {
        this.medium = medium;
        this.listener = listener;
        this.isSender = isSender;
        this.isReading = isSender;
        int slotBytes = HEADER_BYTES + (isSender ? SEGMENT_BYTES_MAX : 0);
        this.worker = ucx.newWorker(medium, shard, WINDOW, slotBytes, this);
    }

    /**
     * Creates the sending end.
     *
     * @throws Ucx.Unavailable if UCX lacks the resources
     */
    static UcxLink sending(
            Ucx ucx, Ucx.Medium medium, EventLoopShard shard, Link.Listener listener) {
        return new UcxLink(ucx, medium, shard, listener, true);
    }

    /** Creates the receiving end, with delivery paused. */
    static UcxLink receiving(
            Ucx ucx, Ucx.Medium medium, EventLoopShard shard, Link.Listener listener) {
        return new UcxLink(ucx, medium, shard, listener, false);
    }

    Ucx.Medium medium() {
        return medium;
    }

    /** Returns the address for the peer to connect to. */
    byte[] address() {
        return worker.address();
    }

    /** The receiver answers the first heartbeat, so the sender knows that both directions work. */
    @Override
    public void connect(SocketAddress peer) {
        if (!hasEndpoint) {
            hasEndpoint = true;
            isHeartbeatDue = true;
            worker.connect((UcxWorker.Address) peer);
        }
    }

    @Override
    public boolean isWritable() {
        return backlogBytes < BACKLOG_BYTES_MAX;
    }

    @Override
    public void write(ByteBuf frames) {
        backlog.add(new Retained(frames, nextSequence));
        backlogBytes += frames.readableBytes();
        nextSequence = PeerFrame.stampAll(frames, nextSequence);
        isBlocked |= !isWritable();
    }

    @Override
    public void flush() {
        if (closed || !hasEndpoint || !(isSender || hasHeardPeer)) {
            return;
        }
        while (!backlog.isEmpty() && sent - acknowledged < WINDOW && worker.hasFreeSlot()) {
            ByteBuffer slot = startMessage();
            fill(slot);
            sent++;
            worker.sendSlot();
        }
        boolean isAcknowledgementDue =
                delivered - reportedDelivered >= SEGMENTS_PER_ACKNOWLEDGEMENT;
        if ((isHeartbeatDue || isAcknowledgementDue) && worker.hasFreeSlot()) {
            startMessage();
            worker.sendSlot();
        }
    }

    private ByteBuffer startMessage() {
        isHeartbeatDue = false;
        reportedDelivered = delivered;
        return worker.freeSlot().putLong(sent).putLong(delivered);
    }

    private void fill(ByteBuffer slot) {
        while (slot.hasRemaining() && !backlog.isEmpty()) {
            Retained next = backlog.getFirst();
            int bytes = Math.min(slot.remaining(), next.frames.writerIndex() - next.copiedBytes);
            // Use separate views: another loop may be reading the same body for another peer.
            for (ByteBuffer part : next.frames.nioBuffers(next.copiedBytes, bytes)) {
                slot.put(part);
            }
            next.copiedBytes += bytes;
            backlogBytes -= bytes;
            if (next.copiedBytes == next.frames.writerIndex()) {
                next.lastSegment = sent;
                inFlight.add(backlog.removeFirst());
            }
        }
    }

    @Override
    public void onMessage(ByteBuffer message) {
        if (message.remaining() < HEADER_BYTES) {
            worker.fail("UCX delivered a message of " + message.remaining() + " bytes");
            return;
        }
        long peerSent = message.getLong();
        long peerDelivered = message.getLong();
        if (peerSent != received
                || peerDelivered < acknowledged
                || peerDelivered > sent
                || held.size() > WINDOW) {
            worker.fail("UCX lost or reordered a message");
            return;
        }
        hasHeardPeer = true;
        missedTicks = 0;
        acknowledged = peerDelivered;
        while (!inFlight.isEmpty() && inFlight.getFirst().lastSegment < acknowledged) {
            inFlight.removeFirst().frames.release();
        }
        if (message.hasRemaining()) {
            received++;
            if (isReading && held.isEmpty()) {
                deliver(Unpooled.wrappedBuffer(message));
            } else {
                held.add(
                        ByteBufAllocator.DEFAULT
                                .directBuffer(message.remaining())
                                .writeBytes(message));
            }
        }
    }

    private void deliver(ByteBuf segment) {
        try {
            listener.onBytes(segment);
            delivered++;
        } finally {
            segment.release();
        }
    }

    @Override
    public void onProgress() {
        flush();
        if (!isConnected && hasEndpoint && hasHeardPeer) {
            isConnected = true;
            listener.onConnected();
        }
        if (isBlocked && isWritable() && !closed) {
            isBlocked = false;
            listener.onWritable();
        }
    }

    @Override
    public void onFailure(String reason) {
        listener.onFailure(reason);
    }

    @Override
    public void setReading(boolean reads) {
        isReading = reads;
        while (isReading && !held.isEmpty()) {
            readOnce();
        }
    }

    @Override
    public void readOnce() {
        if (!held.isEmpty()) {
            deliver(held.removeFirst());
            flush();
        }
    }

    /**
     * Once a second: sends a heartbeat, and checks the peer's. A peer that is silent on TCP too is
     * paused or gone, which the connection deals with.
     */
    void onTick(boolean wasHeardByTcp) {
        if (wasHeardByTcp && ++missedTicks > (isConnected ? MISSED_TICKS_MAX : CONNECT_TICKS_MAX)) {
            worker.fail("no heartbeat by UCX while TCP works");
        } else {
            isHeartbeatDue = true;
            flush();
        }
    }

    /** The sequence number of the first frame that {@link #takeUnacknowledged} returns. */
    long firstUnacknowledged() {
        Retained first = inFlight.isEmpty() ? backlog.peekFirst() : inFlight.getFirst();
        return first == null ? nextSequence : first.firstSequence;
    }

    /** The frames that the peer may lack, in order. The caller owns them, and closes this link. */
    List<ByteBuf> takeUnacknowledged() {
        List<ByteBuf> frames = new ArrayList<>();
        inFlight.forEach(retained -> frames.add(retained.frames));
        backlog.forEach(retained -> frames.add(retained.frames));
        inFlight.clear();
        backlog.clear();
        return frames;
    }

    @Override
    public void close() {
        closed = true;
        takeUnacknowledged().forEach(ByteBuf::release);
        held.forEach(ByteBuf::release);
        held.clear();
        worker.close();
    }
}
