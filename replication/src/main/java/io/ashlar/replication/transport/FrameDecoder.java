package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import io.ashlar.common.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection as its event loop sees it: cuts what comes into checked frames, counts how long
 * the peer is silent, and ends once, for one reason. Nothing is handed on after the end, whatever
 * is still in the buffer. Frames are read where the socket put them. One that a read cut in two
 * goes on in a buffer of the size that its checked header tells, into which the socket is read from
 * then on ({@link ReadBuffers}).
 */
abstract class FrameDecoder extends ChannelInboundHandlerAdapter {
    /** Bodies before a stream stands, and all that come back by one, are small. */
    static final int HANDSHAKE_BODY_BYTES_MAX = 1024;

    /**
     * Ticks, of a second, without a byte from the peer, or without a complete handshake, after
     * which it counts as gone. Ticks and not time: a process that was itself stopped finds what
     * came in meanwhile before it counts on.
     */
    static final int SILENT_TICKS_MAX = 5;

    private @Nullable Channel channel;

    /** The beginning of a frame; its capacity is what is due of it. */
    private @Nullable ByteBuf partial;

    private TransportTls.@Nullable Session tls;
    private boolean ended;
    private int silentTicks;
    private long nextIn;
    private long nextOut;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
    }

    /** The channel, once this handler is part of it. */
    final Channel channel() {
        Channel present = channel;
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

    /** Whether this end may send beats. */
    boolean maySend() {
        return isStanding();
    }

    /** Largest body that the peer may send now. */
    abstract int bodyBytesMax();

    /** Whether both sides have agreed on a stream. */
    abstract boolean isStanding();

    /**
     * A frame whose checksums and place are right.
     *
     * @throws WireFormatException if the peer may not send it; the connection ends
     */
    abstract void onFrame(int version, int type, ByteBuf body);

    /** The peer's event loop turns. */
    abstract void onBeat();

    /** Called once. */
    abstract void onEnd(String reason);

    /** Something failed that no peer can bring about. */
    abstract void onBug(Throwable bug);

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            boolean isInPlace = message == partial;
            if (isInPlace) {
                takeIfWhole(in);
            }
            while (!ended && !isInPlace && in.isReadable()) {
                ByteBuf held = partial;
                if (held != null) {
                    held.writeBytes(in, Math.min(held.writableBytes(), in.readableBytes()));
                    takeIfWhole(held);
                } else if (isWhole(in)) {
                    take(in);
                } else {
                    partial = buffer(due(in)).writeBytes(in);
                }
            }
        } catch (WireFormatException e) {
            end("bad frame: " + e.getMessage());
        } finally {
            in.release();
            if (ended) {
                releasePartial();
            }
        }
        if (isStanding()) {
            silentTicks = 0;
        }
    }

    /**
     * Where the socket's next bytes go, if a frame was cut short that lacks as many as this or
     * more. The caller owns it; it is what comes in next.
     */
    final @Nullable ByteBuf unfinished(int bytesMin) {
        ByteBuf held = partial;
        boolean readsRecords = tls != null && tls.isEncrypting();
        return held == null || readsRecords || held.writableBytes() < bytesMin
                ? null
                : held.retain();
    }

    private ByteBuf buffer(int bytes) {
        return channel().alloc().directBuffer(bytes, bytes);
    }

    /** Hands on the frame that was cut short, once all of it is there. */
    private void takeIfWhole(ByteBuf held) {
        if (held.readableBytes() == PeerFrame.HEADER_BYTES && !held.isWritable()) {
            int due = due(held);
            if (due > PeerFrame.HEADER_BYTES) {
                partial = buffer(due).writeBytes(held);
                held.release();
                return;
            }
        }
        if (!held.isWritable()) {
            partial = null;
            try {
                take(held);
            } finally {
                held.release();
            }
        }
    }

    private boolean isWhole(ByteBuf in) {
        return in.readableBytes() >= PeerFrame.HEADER_BYTES && in.readableBytes() >= due(in);
    }

    /** Bytes of the frame at the reader index, or of its header while that is not complete. */
    private int due(ByteBuf in) {
        if (in.readableBytes() < PeerFrame.HEADER_BYTES) {
            return PeerFrame.HEADER_BYTES;
        }
        PeerFrame.checkHeader(in, nextIn, bodyBytesMax());
        return PeerFrame.HEADER_BYTES + PeerFrame.bodyBytes(in);
    }

    /** Hands on a whole frame whose header is right. */
    private void take(ByteBuf in) {
        int bodyBytes = PeerFrame.bodyBytes(in);
        int at = in.readerIndex() + PeerFrame.HEADER_BYTES;
        if (PeerFrame.bodyCrc(in)
                != PeerFrame.crc(in, at, bodyBytes - PeerFrame.selfCheckedBytes(in))) {
            throw new WireFormatException("body checksum differs");
        }
        int version = PeerFrame.version(in);
        int type = PeerFrame.type(in);
        nextIn++;
        in.skipBytes(PeerFrame.HEADER_BYTES);
        ByteBuf body = in.readSlice(bodyBytes);
        if (type == PeerFrame.BEAT) {
            onBeat();
        } else {
            onFrame(version, type, body);
        }
    }

    private void releasePartial() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        releasePartial();
    }

    /** Writes one or more sealed frames, which this takes over, in order but without a flush. */
    final void writeFrame(ByteBuf frames) {
        nextOut = PeerFrame.stampAll(frames, nextOut);
        channel().write(frames, channel().voidPromise());
    }

    /** Once a second. */
    void onTick() {
        if (ended) {
            return;
        }
        Optional<String> revocation = tls == null ? Optional.empty() : tls.revocation();
        if (revocation.isPresent()) {
            end(revocation.get());
        } else if (++silentTicks > SILENT_TICKS_MAX) {
            end(isStanding() ? "silent for " + SILENT_TICKS_MAX + " s" : "handshake timed out");
        } else if (maySend() && channel().isWritable()) {
            writeFrame(PeerFrame.beat(channel().alloc()));
            channel().flush();
        }
    }

    final boolean isEnded() {
        return ended;
    }

    /** Ends the connection, unless it has ended already. */
    final void end(String reason) {
        if (!ended) {
            ended = true;
            Channel present = channel;
            if (present != null) {
                present.close();
            }
            onEnd(reason);
        }
    }

    /** As {@link #end}, with a last frame for the peer to read. */
    final void endAfter(ByteBuf lastFrame, String reason) {
        if (ended) {
            lastFrame.release();
            return;
        }
        ended = true;
        PeerFrame.stamp(lastFrame, nextOut++);
        channel().writeAndFlush(lastFrame).addListener(ChannelFutureListener.CLOSE);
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
