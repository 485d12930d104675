package io.ashlar.replication.transport;

import io.ashlar.replication.transport.frames.LinkSignal;
import io.ashlar.replication.transport.frames.LinkSignal.Kind;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the link for the messages of an outgoing connection. It starts on TCP, moves to UCX once
 * that has carried a heartbeat each way, and on a failure repeats by TCP what the peer has not
 * acknowledged. Belongs to the connection's loop.
 *
 * <pre>
 *   TCP --OFFER--> OFFERED --ACCEPT, CONNECT--> CONNECTING --heartbeat, SWITCH--> UCX
 *    ^                |                             |                              |
 *    +-----CLOSE------+-----------------------------+------------------------------+
 * </pre>
 */
final class OutgoingUpgrade implements Link.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingUpgrade.class);
    private static final int RETRY_TICKS_MIN = 2;
    private static final int RETRY_TICKS_MAX = 64;

    private enum State {
        TCP,
        OFFERED,
        CONNECTING,
        UCX
    }

    private final OutgoingConnection connection;
    private final OutgoingStream stream;
    private State state = State.TCP;
    private @Nullable UcxLink ucxLink;
    private int attempt;
    private int retryTicks = RETRY_TICKS_MIN;

    /** Ticks until the next offer, or 0 if none is planned. */
    private int ticksLeft;

    private String lastReason = "";

    OutgoingUpgrade(OutgoingConnection connection, OutgoingStream stream) {
        this.connection = connection;
        this.stream = stream;
    }

    /** Returns the link that currently carries messages. */
    Link link() {
        return state == State.UCX ? Objects.requireNonNull(ucxLink) : connection.tcp();
    }

    /** Starts an attempt, if this node is configured for UCX. */
    void offer() {
        Ucx ucx = stream.ucx().orElse(null);
        if (ucx == null || connection.isEnded()) {
            return;
        }
        if (connection.isEncrypting()) {
            report(Ucx.NOT_ENCRYPTING);
            return;
        }
        if (++attempt == 1) {
            stream.usage().onTcp("UCX is connecting");
        }
        state = State.OFFERED;
        connection.sendFrame(LinkSignal.of(Kind.OFFER, attempt, ucx.media(), ucx.host()).frame());
    }

    void onSignal(LinkSignal signal) {
        if (signal.attempt() != attempt || state == State.TCP) {
            return; // it crossed this end's CLOSE
        }
        if (signal.kind() == Kind.CLOSE) {
            onFailure("node " + stream.to().value() + ": " + signal.text());
        } else if (signal.kind() == Kind.ACCEPT && state == State.OFFERED) {
            connect(signal);
        } else {
            throw signal.unexpected();
        }
    }

    private void connect(LinkSignal accept) {
        UcxLink opened;
        try {
            Ucx ucx = stream.ucx().orElseThrow();
            opened = UcxLink.sending(ucx, ucx.accepted(accept.number()), stream.shard(), this);
        } catch (Ucx.Unavailable e) {
            onFailure(e.reason());
            return;
        }
        ucxLink = opened;
        state = State.CONNECTING;
        opened.connect(new UcxWorker.Address(accept.data()));
        connection.sendFrame(new LinkSignal(Kind.CONNECT, attempt, 0, opened.address()).frame());
    }

    @Override
    public void onConnected() {
        Ucx.Medium medium = Objects.requireNonNull(ucxLink).medium();
        LOG.info("DATA stream to {} uses UCX over {}", stream.to(), medium);
        lastReason = "";
        state = State.UCX;
        stream.usage().onUcx(medium);
        connection.sendFrame(LinkSignal.of(Kind.SWITCH, attempt, 0, "").frame());
        connection.drain();
    }

    @Override
    public void onBytes(ByteBuf bytes) {
        connection.end("it sends data against the direction of the stream");
    }

    @Override
    public void onWritable() {
        connection.drain();
    }

    @Override
    public void onFailure(String reason) {
        UcxLink failed = ucxLink;
        long firstRepeated = failed == null ? 0 : failed.firstUnacknowledged();
        List<ByteBuf> repeated = failed == null ? List.of() : failed.takeUnacknowledged();
        if (state == State.UCX) {
            stream.usage().onFallback();
        }
        close();
        report(reason);
        ticksLeft = retryTicks;
        retryTicks = Math.min(2 * retryTicks, RETRY_TICKS_MAX);
        // One flush, at the end: a flush may call drain(), whose messages must follow these.
        TcpLink tcp = connection.tcp();
        tcp.write(LinkSignal.of(Kind.CLOSE, attempt, firstRepeated, reason).frame());
        repeated.forEach(tcp::write);
        tcp.flush();
        connection.drain();
    }

    private void report(String reason) {
        stream.usage().onTcp(reason);
        if (!reason.equals(lastReason)) {
            lastReason = reason;
            LOG.warn("DATA stream to {} uses TCP instead of UCX: {}", stream.to(), reason);
        }
    }

    /**
     * Called once a second.
     *
     * @param wasHeard whether the peer sent anything over TCP since the last tick
     */
    void onTick(boolean wasHeard) {
        if (ucxLink != null) {
            ucxLink.onTick(wasHeard);
        } else if (ticksLeft > 0 && --ticksLeft == 0) {
            offer();
        }
    }

    void close() {
        state = State.TCP;
        if (ucxLink != null) {
            ucxLink.close();
            ucxLink = null;
        }
    }
}
