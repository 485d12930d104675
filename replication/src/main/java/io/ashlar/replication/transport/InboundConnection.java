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
import io.ashlar.replication.transport.frames.ReceiveWindow;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accepting end of a connection: reads the Hello, replies, then dispatches messages to their
 * families. It starts on the listener's event loop, and moves to the loop assigned to its peer
 * before replying.
 *
 * <p>For backpressure, the data lane is read only once a second while this process has too many
 * pending writes. The peer's queue then fills instead of this heap, and the occasional read keeps
 * the stream alive. This cannot deadlock: the disks free the memory without needing any input from
 * here.
 */
final class InboundConnection extends FrameDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(InboundConnection.class);

    /** Poll interval while reading is paused. */
    private static final long HELD_NANOS = 5_000_000L;

    private final ReceiveWindow window;
    private TransportLane lane;
    private @Nullable ProcessId peer;
    private final InboundUpgrade upgrade = new InboundUpgrade(this);
    private InboundStreams.@Nullable Arrivals arrivals;
    private boolean moving;
    private boolean confirmed;
    private boolean isPaused;
    private boolean hasLeftTls;

    InboundConnection(TransportLane lane, ReceiveWindow window) {
        this.lane = lane;
        this.window = window;
    }

    TransportLane lane() {
        return lane;
    }

    @Override
    public int bodyBytesMax() {
        return peer == null ? HANDSHAKE_BODY_BYTES_MAX : PeerTransport.BODY_BYTES_MAX;
    }

    @Override
    boolean isEstablished() {
        return peer != null;
    }

    @Override
    boolean maySend() {
        return isEstablished() && (confirmed || !hasLeftTls);
    }

    @Override
    void onFrame(int version, int type, ByteBuf body) {
        ProcessId from = peer;
        if (from != null) {
            PeerFrame.checkVersion(version);
            confirm(from);
            if (type == LinkSignal.TYPE) {
                upgrade.onSignal(LinkSignal.decode(body));
            } else if (!upgrade.skipsDuplicate()) {
                lane.deliver(from, type, body);
            }
        } else if (moving) {
            throw new WireFormatException("type " + type + " before the Hello was answered");
        } else if (type == Hello.TYPE) {
            onHello(version, Hello.decode(body));
        } else {
            throw new WireFormatException("type " + type + " before a Hello");
        }
    }

    /** Handles a frame received over UCX. */
    void onUcxFrame(int version, int type, ByteBuf body) {
        try {
            PeerFrame.checkVersion(version);
            lane.deliver(Objects.requireNonNull(peer), type, body);
        } catch (WireFormatException e) {
            // Not a link failure: TCP would deliver the same message.
            end("bad frame: " + e.getMessage());
        }
    }

    private void onHello(int version, Hello hello) {
        TransportLane home = lane.home(hello.from().node());
        if (home == lane) {
            answer(version, hello);
            return;
        }
        moving = true; // belongs to no lane during the move
        lane.move(
                this,
                home,
                () -> {
                    lane = home;
                    moving = false;
                    answer(version, hello);
                });
    }

    private void answer(int version, Hello hello) {
        String refusal = lane.accept(this, version, hello);
        if (refusal.isEmpty()) {
            peer = hello.from();
            arrivals = lane.inbound().arrivals(hello.from().node());
            arrivals.onHandshake((InetSocketAddress) channel().localAddress());
            LOG.info("{} stream {} from {} established", lane.lane(), hello.stream(), hello.from());
            sendFrame(
                    new HelloAck(lane.settings().self(), PeerFrame.VERSION_MAX)
                            .frame(channel().alloc()));
            hasLeftTls = stopEncryptingIfAgreed();
        } else {
            endAfter(
                    new HelloRefused(refusal).frame(channel().alloc()),
                    "refused " + hello.from() + ": " + refusal);
        }
    }

    @Override
    void onRead() {
        if (arrivals != null && hasCarriedFullSize()) {
            arrivals.onData(lane.nowNanos());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        super.channelReadComplete(context);
        pauseIfOverloaded();
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Called after a read from either link. */
    void pauseIfOverloaded() {
        if (!isPaused
                && lane.lane() == Lane.DATA
                && lane.settings().isOverloaded().getAsBoolean()) {
            setPaused(true);
            lane.shard().schedule(HELD_NANOS, this::resumeIfNotOverloaded);
        }
    }

    private void resumeIfNotOverloaded() {
        if (isEnded()) {
            return;
        }
        onRead(); // backpressure is no silence of the peer
        if (lane.settings().isOverloaded().getAsBoolean()) {
            lane.shard().schedule(HELD_NANOS, this::resumeIfNotOverloaded);
        } else {
            setPaused(false);
        }
    }

    private void setPaused(boolean holds) {
        isPaused = holds;
        tcp().setReading(!holds);
        upgrade.updateReading();
    }

    @Override
    void onTick() {
        boolean wasHeard = wasHeard();
        super.onTick();
        upgrade.onTick(wasHeard);
        if (lane.lane() == Lane.DATA && wasHeard) {
            window.update();
        }
        if (isPaused && !isEnded()) {
            tcp().readOnce();
        }
    }

    @Override
    void onBeat() {
        if (peer == null) {
            throw new WireFormatException("a beat before a Hello");
        }
        confirm(peer);
    }

    /**
     * Handles the first frame after the Hello. Replies that the peer sent before this stream
     * existed may be lost, so senders that await one are notified, even though their own stream
     * never broke.
     */
    private void confirm(ProcessId from) {
        if (!confirmed) {
            confirmed = true;
            lane.onAnswersLost(from);
        }
    }

    @Override
    void onEnd(String reason) {
        upgrade.close();
        LOG.info(
                "{} connection from {} ended: {}",
                lane.lane(),
                peer == null ? channel().remoteAddress() : peer,
                reason);
        if (!moving) {
            lane.onEnd(this, peer);
        }
    }

    @Override
    void onBug(Throwable bug) {
        lane.settings().onBug().accept(bug);
    }
}
