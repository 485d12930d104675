package io.ashlar.replication.transport;

import io.ashlar.common.ProcessId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.transport.frames.Hello;
import io.ashlar.replication.transport.frames.HelloAck;
import io.ashlar.replication.transport.frames.HelloRefused;
import io.ashlar.replication.transport.frames.LinkSignal;
import io.ashlar.replication.transport.frames.PeerFrame;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connecting end of a connection. After Hello and HelloAck it sends messages, and receives only
 * keepalives and link signals. Messages go over the socket or over UCX, as {@link OutgoingUpgrade}
 * decides.
 */
final class OutgoingConnection extends FrameDecoder {
    /** Maximum bytes written to the link per event loop iteration, for fairness. */
    private static final int DRAIN_BYTES_MAX = 512 * 1024;

    /** Keepalives and ticks have the same period, so a tick may pass without one. */
    private static final int ALIVE_TICKS = 2;

    private final OutgoingStream stream;
    private final Hello hello;
    private @Nullable SendQueue queue;
    private ArrayDeque<ByteBuf> batch = new ArrayDeque<>();
    private final OutgoingUpgrade upgrade;
    private boolean draining;
    private boolean hasProbed;
    private boolean hasUserTimeout = true;

    OutgoingConnection(OutgoingStream stream, Hello hello) {
        this.stream = stream;
        this.hello = hello;
        this.upgrade = new OutgoingUpgrade(this, stream);
    }

    @Override
    public int bodyBytesMax() {
        return queue == null ? HANDSHAKE_BODY_BYTES_MAX : LinkSignal.BODY_BYTES_MAX;
    }

    @Override
    boolean isEstablished() {
        return queue != null;
    }

    @Override
    public void onConnected() {
        sendFrame(hello.frame(channel().alloc()));
    }

    @Override
    void onFrame(int version, int type, ByteBuf body) {
        if (queue == null && type == HelloRefused.TYPE) {
            end("refused: " + HelloRefused.decode(body).reason());
        } else if (version > PeerFrame.VERSION_MAX) {
            end(
                    "it answers in version "
                            + version
                            + ", this node speaks up to "
                            + PeerFrame.VERSION_MAX);
        } else if (queue == null && type == HelloAck.TYPE) {
            HelloAck ack = HelloAck.decode(body);
            ProcessId accepting = ack.accepting();
            if (!accepting.node().equals(hello.to())) {
                throw new WireFormatException("accepted by " + accepting);
            }
            Optional<String> refusal = authorize(hello.to());
            if (refusal.isPresent()) {
                end(refusal.get());
                return;
            }
            stopEncryptingIfAgreed();
            SendQueue opened = stream.newQueue();
            queue = opened;
            stream.onEstablished(this, accepting, ack.versionMax(), opened);
            if (stream.isProbed()) {
                probe(true);
            }
            // Notifies the peer immediately that this stream can carry replies
            // (InboundConnection#onBeat).
            sendFrame(PeerFrame.beat(channel().alloc()));
            upgrade.offer();
        } else if (queue != null && type == LinkSignal.TYPE) {
            upgrade.onSignal(LinkSignal.decode(body));
        } else {
            throw new WireFormatException("type " + type + " is unexpected here");
        }
    }

    @Override
    void onBeat() {}

    @Override
    void onTick() {
        boolean wasHeard = wasHeard();
        super.onTick();
        if (isEstablished() && !isEnded()) {
            upgrade.onTick(wasHeard);
            updateUserTimeout();
        }
    }

    /**
     * Probes use the socket also beside UCX, which detects its own failures. A full socket needs
     * none: its data shows whether the link delivers.
     */
    void probe(boolean isFullSize) {
        if (!isEnded() && (tcp().isWritable() || !hasProbed)) {
            sendFrame(
                    PeerFrame.beat(
                            channel().alloc(),
                            isFullSize || !hasProbed ? PeerTransport.PROBE_BYTES : 0));
            hasProbed = true;
        }
    }

    /**
     * Linux applies the user timeout also to a closed receive window, so backpressure would end the
     * stream. It is therefore off while the peer's keepalives arrive.
     */
    private void updateUserTimeout() {
        boolean isWanted = hello.lane() != Lane.DATA || silentTicks() > ALIVE_TICKS;
        if (isWanted != hasUserTimeout) {
            hasUserTimeout = isWanted;
            TransportLane.setUserTimeout(channel(), isWanted);
        }
    }

    @Override
    void onEnd(String reason) {
        upgrade.close();
        if (queue != null) {
            queue.close();
        }
        for (ByteBuf frame = batch.poll(); frame != null; frame = batch.poll()) {
            frame.release();
        }
        stream.onEnd(this, reason);
    }

    @Override
    void onBug(Throwable bug) {
        stream.onBug(bug);
    }

    @Override
    public void onWritable() {
        drain();
    }

    /** Writes queued frames to the link while it is writable, with one flush per batch. */
    void drain() {
        SendQueue from = queue;
        if (draining || from == null) {
            return; // reentered from our own flush; the outer loop continues
        }
        draining = true;
        try {
            long budget = DRAIN_BYTES_MAX;
            while (!isEnded() && upgrade.link().isWritable()) {
                if (batch.isEmpty()) {
                    batch = from.take(batch);
                    if (batch.isEmpty()) {
                        return;
                    }
                }
                if (budget <= 0) {
                    stream.shard().execute(this::drain);
                    return;
                }
                Link link = upgrade.link();
                long written = write(link);
                from.onWritten(written);
                budget -= written;
                link.flush();
            }
        } finally {
            draining = false;
        }
    }

    private long write(Link link) {
        long cost = 0;
        long bytes = 0;
        while (link.isWritable()) {
            ByteBuf frame = batch.poll();
            if (frame == null) {
                break;
            }
            cost += SendQueue.cost(frame);
            bytes += frame.readableBytes();
            link.write(frame);
        }
        stream.usage().onWritten(link, bytes);
        return cost;
    }
}
