package io.ashlar.replication.transport;

import io.ashlar.common.ProcessId;
import io.ashlar.common.WireFormatException;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accepting end of one connection: Hello in, an answer out, then messages to their families. It
 * begins where the listener is, and moves to its peer's home before it answers.
 *
 * <p>While this process has more to store than it can hold, the data lane is read no more than once
 * a second, so that the peer's queue fills and not this heap; the little keeps the stream alive.
 * What frees memory, the disks, waits for nothing that comes in here.
 */
final class InboundConnection extends FrameDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(InboundConnection.class);

    /** How often is asked whether reading may go on. */
    private static final long HELD_NANOS = 5_000_000L;

    private TransportLane lane;
    private @Nullable ProcessId peer;
    private final InboundUpgrade upgrade = new InboundUpgrade(this);
    private boolean moving;
    private boolean confirmed;
    private boolean holdsBack;
    private boolean hasLeftTls;

    InboundConnection(TransportLane lane) {
        this.lane = lane;
    }

    TransportLane lane() {
        return lane;
    }

    @Override
    public int bodyBytesMax() {
        return peer == null ? HANDSHAKE_BODY_BYTES_MAX : PeerTransport.BODY_BYTES_MAX;
    }

    @Override
    boolean isStanding() {
        return peer != null;
    }

    @Override
    boolean maySend() {
        return isStanding() && (confirmed || !hasLeftTls);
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
            onHello(version, Hello.decode(version, body));
        } else {
            throw new WireFormatException("type " + type + " before a Hello");
        }
    }

    /** A frame that came by UCX. */
    void onUcxFrame(int version, int type, ByteBuf body) {
        try {
            PeerFrame.checkVersion(version);
            lane.deliver(Objects.requireNonNull(peer), type, body);
        } catch (WireFormatException e) {
            // Not a fault of the link: TCP would bring the same message.
            end("bad frame: " + e.getMessage());
        }
    }

    private void onHello(int version, Hello hello) {
        TransportLane home = lane.home(hello.from().node());
        if (home == lane) {
            answer(version, hello);
            return;
        }
        moving = true; // of no lane until it is there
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
            LOG.info("{} stream {} from {} stands", lane.lane(), hello.stream(), hello.from());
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
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        super.channelReadComplete(context);
        holdBackIfLaden();
    }

    boolean holdsBack() {
        return holdsBack;
    }

    /** Called after a read from either link. */
    void holdBackIfLaden() {
        if (!holdsBack && lane.lane() == Lane.DATA && lane.settings().isLaden().getAsBoolean()) {
            setHoldsBack(true);
            lane.shard().schedule(HELD_NANOS, this::readOnIfLight);
        }
    }

    private void readOnIfLight() {
        if (isEnded()) {
            return;
        }
        if (lane.settings().isLaden().getAsBoolean()) {
            lane.shard().schedule(HELD_NANOS, this::readOnIfLight);
        } else {
            setHoldsBack(false);
        }
    }

    private void setHoldsBack(boolean holds) {
        holdsBack = holds;
        tcp().setReading(!holds);
        upgrade.updateReading();
    }

    @Override
    void onTick() {
        boolean wasHeard = wasHeard();
        super.onTick();
        upgrade.onTick(wasHeard);
        if (holdsBack && !isEnded()) {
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
     * The first frame after the Hello: from now on the peer can send by this stream, and what it
     * wanted to answer before may be lost. Those who wait for an answer must learn of that, though
     * their own stream never broke.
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
