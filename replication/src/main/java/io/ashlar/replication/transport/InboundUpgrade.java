package io.ashlar.replication.transport;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.transport.frames.FrameReader;
import io.ashlar.replication.transport.frames.LinkSignal;
import io.ashlar.replication.transport.frames.LinkSignal.Kind;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The receiving end of an {@link OutgoingUpgrade}. Messages from UCX are delivered only between the
 * SWITCH and the CLOSE on the TCP connection, which keeps their order. Of the messages that the
 * sender repeats after the CLOSE, those that UCX has delivered are skipped. Belongs to the
 * connection's loop.
 */
final class InboundUpgrade implements Link.Listener, FrameReader.Sink {
    private final InboundConnection connection;
    private @Nullable UcxLink link;

    /**
     * The reader of the latest attempt. It outlives the link, since it counts the delivered
     * messages.
     */
    private FrameReader reader = new FrameReader(this);

    private int attempt;
    private boolean isSwitched;
    private long duplicates;

    InboundUpgrade(InboundConnection connection) {
        this.connection = connection;
    }

    void onSignal(LinkSignal signal) {
        switch (signal.kind()) {
            case OFFER -> onOffer(signal);
            case CONNECT -> {
                if (link != null) {
                    link.connect(new UcxWorker.Address(signal.data()));
                }
            }
            case SWITCH -> {
                isSwitched = true;
                updateReading();
            }
            case CLOSE -> onClose(signal.number());
            case ACCEPT -> throw signal.unexpected();
        }
    }

    private void onOffer(LinkSignal offer) {
        if (link != null || isSwitched || duplicates > 0) {
            throw offer.unexpected();
        }
        attempt = offer.attempt();
        reader = new FrameReader(this);
        Ucx ucx = connection.lane().ucx().orElse(null);
        if (ucx == null) {
            onFailure("it is configured for TCP");
        } else if (connection.isEncrypting()) {
            onFailure(Ucx.NOT_ENCRYPTING);
        } else {
            try {
                Ucx.Medium medium = ucx.choose(offer.number(), offer.text());
                UcxLink opened = UcxLink.receiving(ucx, medium, connection.lane().shard(), this);
                link = opened;
                connection.sendFrame(
                        new LinkSignal(Kind.ACCEPT, attempt, medium.bit(), opened.address())
                                .frame());
            } catch (Ucx.Unavailable e) {
                onFailure(e.reason());
            }
        }
    }

    private void onClose(long firstRepeated) {
        close();
        isSwitched = false;
        if (firstRepeated < 0 || firstRepeated > reader.frames()) {
            throw new WireFormatException(
                    "TCP resumes at message " + firstRepeated + " after " + reader.frames());
        }
        duplicates = reader.frames() - firstRepeated;
    }

    /** Called for each TCP message. Returns whether UCX has already delivered it. */
    boolean skipsDuplicate() {
        if (isSwitched) {
            throw new WireFormatException("a message by TCP while the stream uses UCX");
        }
        if (duplicates == 0) {
            return false;
        }
        duplicates--;
        return true;
    }

    void updateReading() {
        if (link != null) {
            link.setReading(isSwitched && !connection.isPaused());
        }
    }

    @Override
    public void onConnected() {}

    @Override
    public void onBytes(ByteBuf bytes) {
        try {
            reader.read(bytes);
            connection.pauseIfOverloaded();
        } catch (WireFormatException e) {
            onFailure("bad frame from UCX: " + e.getMessage());
        }
    }

    @Override
    public int bodyBytesMax() {
        return PeerTransport.BODY_BYTES_MAX;
    }

    @Override
    public void onCheckedFrame(int version, int type, ByteBuf body) {
        connection.onUcxFrame(version, type, body);
    }

    @Override
    public void onWritable() {}

    @Override
    public void onFailure(String reason) {
        close();
        connection.sendFrame(LinkSignal.of(Kind.CLOSE, attempt, 0, reason).frame());
    }

    /**
     * Called once a second.
     *
     * @param wasHeard whether the peer sent anything over TCP since the last tick
     */
    void onTick(boolean wasHeard) {
        if (link != null && isSwitched && connection.isPaused()) {
            link.readOnce();
        }
        if (link != null) {
            link.onTick(wasHeard);
        }
    }

    void close() {
        reader.stop();
        if (link != null) {
            link.close();
            link = null;
        }
    }
}
