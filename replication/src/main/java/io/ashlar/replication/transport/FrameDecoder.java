package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.transport.frames.FrameReader;
import io.ashlar.replication.transport.frames.PeerFrame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection on its event loop: reads and verifies frames, detects an idle peer, and closes
 * exactly once, with one reason. Nothing is delivered after the close, even if buffered. The
 * remainder of a large frame is read from the socket directly into its buffer ({@link
 * ReadBuffers}).
 */
abstract class FrameDecoder extends ChannelInboundHandlerAdapter
        implements Link.Listener, FrameReader.Sink {
    /** Maximum body size before the stream is established. */
    static final int HANDSHAKE_BODY_BYTES_MAX = 1024;

    /**
     * One-second ticks without a byte from the peer, or without a complete handshake, before the
     * connection is closed. Counting ticks instead of time lets a paused process read pending input
     * first.
     */
    static final int SILENT_TICKS_MAX = 5;

    private final FrameReader reader = new FrameReader(this);
    private @Nullable TcpLink tcp;
    private TransportTls.@Nullable Session tls;
    private boolean ended;
    private int silentTicks;
    private boolean hasCarriedFullSize;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        tcp = new TcpLink(context.channel(), this);
    }

    final Channel channel() {
        return tcp().channel();
    }

    /** Returns the socket. The handler must have been added to its channel. */
    final TcpLink tcp() {
        TcpLink present = tcp;
        if (present == null) {
            throw new IllegalStateException("not part of a channel yet");
        }
        return present;
    }

    /** Called before anything is read or written, in a secure cluster. */
    final void use(TransportTls.Session session) {
        tls = session;
    }

    /** Why the peer may not act as {@code node}; empty if it may, or the cluster is open. */
    final Optional<String> authorize(NodeId node) {
        return tls == null ? Optional.empty() : tls.authorize(node);
    }

    /** Called after the HelloAck. Returns whether the connection has left TLS. */
    final boolean stopEncryptingIfAgreed() {
        return tls != null && tls.stopEncryptingIfAgreed();
    }

    /** Whether this end may send keepalives. */
    boolean maySend() {
        return isEstablished();
    }

    final boolean isEncrypting() {
        return tls != null && tls.isEncrypting();
    }

    /** Whether bytes have arrived since the last tick. */
    final boolean wasHeard() {
        return silentTicks == 0;
    }

    /** The ticks since bytes last arrived. */
    final int silentTicks() {
        return silentTicks;
    }

    /** Whether the handshake has completed. */
    abstract boolean isEstablished();

    /**
     * Handles a frame with valid checksums and sequence number.
     *
     * @throws WireFormatException if the frame is not allowed here; the connection is closed
     */
    abstract void onFrame(int version, int type, ByteBuf body);

    /** Handles a keepalive, which shows that the peer's event loop is running. */
    abstract void onBeat();

    /** Called after each read from the socket. */
    void onRead() {}

    /** Whether a frame at least as large as a full-size probe has arrived. */
    final boolean hasCarriedFullSize() {
        return hasCarriedFullSize;
    }

    /** Called once, when the connection closes. */
    abstract void onEnd(String reason);

    /** Reports a failure that no peer input can cause. */
    abstract void onBug(Throwable bug);

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        if (!ended) {
            onConnected();
        }
        super.channelActive(context);
    }

    @Override
    public void onConnected() {}

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
        onWritable();
        super.channelWritabilityChanged(context);
    }

    @Override
    public void onWritable() {}

    @Override
    public final void onFailure(String reason) {
        end(reason);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            onBytes(in);
        } finally {
            in.release();
        }
    }

    @Override
    public final void onBytes(ByteBuf bytes) {
        try {
            reader.read(bytes);
        } catch (WireFormatException e) {
            end("bad frame: " + e.getMessage());
        }
        if (isEstablished()) {
            silentTicks = 0;
            onRead();
        }
    }

    /**
     * Returns the buffer for the socket's next read, if a partial frame lacks at least this many
     * bytes. The caller owns the reference, and passes the buffer in next.
     */
    final @Nullable ByteBuf unfinished(int bytesMin) {
        return isEncrypting() ? null : reader.unfinished(bytesMin);
    }

    @Override
    public final void onCheckedFrame(int version, int type, ByteBuf body) {
        hasCarriedFullSize |= body.readableBytes() >= PeerTransport.PROBE_BYTES;
        if (type == PeerFrame.BEAT) {
            onBeat();
        } else {
            onFrame(version, type, body);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        reader.stop();
    }

    /** Sends a sealed frame over TCP, taking ownership of it. */
    final void sendFrame(ByteBuf frame) {
        if (ended) {
            frame.release();
        } else {
            tcp().write(frame);
            tcp().flush();
        }
    }

    /** Called once a second. */
    void onTick() {
        if (ended) {
            return;
        }
        Optional<String> revocation = tls == null ? Optional.empty() : tls.revocation();
        if (revocation.isPresent()) {
            end(revocation.get());
        } else if (++silentTicks > SILENT_TICKS_MAX) {
            end(isEstablished() ? "silent for " + SILENT_TICKS_MAX + " s" : "handshake timed out");
        } else if (maySend() && tcp().isWritable()) {
            sendFrame(PeerFrame.beat(channel().alloc()));
        }
    }

    final boolean isEnded() {
        return ended;
    }

    /** Closes the connection. Idempotent. */
    final void end(String reason) {
        if (!ended) {
            ended = true;
            reader.stop();
            TcpLink present = tcp;
            if (present != null) {
                present.close();
            }
            onEnd(reason);
        }
    }

    /** Like {@link #end}, but sends a last frame first. */
    final void endAfter(ByteBuf lastFrame, String reason) {
        if (ended) {
            lastFrame.release();
            return;
        }
        ended = true;
        reader.stop();
        tcp().closeAfter(lastFrame);
        onEnd(reason);
    }

    /** A failed handshake closes the channel, which would otherwise be reported first. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent done
                && done.cause() instanceof SSLException failure) {
            String reason = describe(failure);
            // Later, so that the alert is sent before the close.
            context.executor().execute(() -> end(reason));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        end("closed by the peer");
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failure) {
            end(describe(failure));
            return;
        }
        end(describe(cause));
        if (!(cause instanceof IOException) && !(cause instanceof ChannelException)) {
            onBug(cause);
        }
    }

    static String describe(Throwable error) {
        if (error instanceof SSLException failure) {
            return TlsFailure.describe(failure);
        }
        return error instanceof WireFormatException || error instanceof IOException
                ? String.valueOf(error.getMessage())
                : error.toString();
    }
}
