package io.ashlar.nvme.transport;

import io.ashlar.common.Payload;
import io.ashlar.common.Shard;
import io.ashlar.nvme.auth.TlsSession;
import io.ashlar.nvme.controller.ConnectionMachine;
import io.ashlar.nvme.controller.Effects;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.pdu.ControllerPdu;
import io.ashlar.nvme.pdu.PduEncoder;
import io.ashlar.volume.transport.EventLoopShard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection's socket: hands what is read to its machine, and carries out the effects. PDUs
 * that are sent in one turn of the event loop share buffers and one flush. A connection that begins
 * with a TLS handshake is decrypted here and not in the pipeline, which {@link #look} bypasses.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter implements Effects {
    /** The event that ends a connection from outside. */
    static final Object SHUTDOWN = new Object();

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For how long a closing connection may still send. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Small PDUs share a buffer of this size. */
    private static final int BATCH_BYTES = 16 * 1024;

    private final TargetContext target;
    private final Channel channel;
    private final Runnable onPastConnect;
    private final PduEncoder encoder = new PduEncoder();
    private final ConnectionMachine machine;
    private final Runnable flush = this::flush;
    private Shard shard;
    private @Nullable ByteBuf batch;
    private Shard.@Nullable Cancellable tick;
    private boolean flushScheduled;
    private boolean closing;
    private boolean isPaused;
    private boolean pastConnect;
    private boolean hasRead;
    private @Nullable TlsSession tls;

    /** Of the read in which the incomplete TLS record began. */
    private long recordStamp;

    /**
     * @param isForDiscovery whether nothing else is served where it was accepted
     * @param onPastConnect called once, when the connection is a queue, or over
     */
    ConnectionHandler(
            TargetContext target, Channel channel, boolean isForDiscovery, Runnable onPastConnect) {
        this.target = target;
        this.channel = channel;
        this.shard = new EventLoopShard(channel.eventLoop());
        this.onPastConnect = onPastConnect;
        this.machine =
                new ConnectionMachine(
                        target,
                        String.valueOf(channel.remoteAddress()),
                        isForDiscovery,
                        shard,
                        this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        scheduleTick();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == SHUTDOWN) {
            machine.onShutdown();
        }
    }

    private void scheduleTick() {
        tick = shard.schedule(TICK_NANOS, this::onTick);
    }

    private void onTick() {
        if (channel.isOpen()) {
            machine.onTick();
            notePastConnect();
            scheduleTick();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!closing) {
                onRead(in);
                notePastConnect();
            }
        } finally {
            in.release();
        }
    }

    private void onRead(ByteBuf in) {
        // a read that did not fill its buffer has emptied the receive queue
        boolean queueEmpty = in.isWritable();
        try {
            if (!hasRead && in.isReadable()) {
                hasRead = true;
                if (TlsSession.startsWith(in.getByte(in.readerIndex()))) {
                    tls = new TlsSession(target::tlsCandidates);
                }
            }
            if (tls == null) {
                machine.onRead(in, queueEmpty);
            } else {
                onCiphertext(tls, in, queueEmpty);
            }
        } catch (IOException e) {
            LOG.info(
                    "NVMe connection from {}: TLS failed: {}",
                    channel.remoteAddress(),
                    e.getMessage());
            machine.onLost("TLS failed");
        }
    }

    /** A command is as old as the first byte of its record, however late the rest arrives. */
    private void onCiphertext(TlsSession session, ByteBuf in, boolean queueEmpty)
            throws IOException {
        machine.onReceived(in.readableBytes(), queueEmpty);
        if (!session.isWithinRecord()) {
            recordStamp = machine.stampOfLastRead();
        }
        long stamp = recordStamp;
        long records = session.records();
        ByteBuf plain = session.decrypt(in, channel.alloc());
        try {
            if (session.records() != records) {
                recordStamp = machine.stampOfLastRead();
            }
            writeOutput(session);
            if (plain.isReadable()) {
                machine.onPlaintext(plain, session.psk(), stamp);
            }
        } finally {
            plain.release();
        }
        if (session.isClosed()) {
            machine.onLost("host has closed the TLS session");
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        boolean writable = channel.isWritable();
        // who does not take answers gets no further questions in
        channel.config().setAutoRead(writable && !isPaused);
        if (writable) {
            machine.onWritable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        onGone("host has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            onGone(String.valueOf(cause.getMessage()));
        } else {
            LOG.error("bug in the handling of {}", channel.remoteAddress(), cause);
            onGone("internal error");
        }
        channel.close();
    }

    private void onGone(String reason) {
        if (tick != null) {
            tick.cancel();
        }
        machine.onLost(reason);
        closing = true;
        if (batch != null) {
            batch.release();
            batch = null;
        }
        notePastConnect();
    }

    private void notePastConnect() {
        if (!pastConnect && machine.isPastConnect()) {
            pastConnect = true;
            onPastConnect.run();
        }
    }

    // ---- effects

    @Override
    public void send(ControllerPdu pdu, Payload data) {
        if (closing) {
            return;
        }
        int bytes = PduEncoder.bytesMax(data.length());
        ByteBuf full = batch;
        ByteBuf out = full;
        if (out == null || out.writableBytes() < bytes) {
            out = channel.alloc().directBuffer(Math.max(bytes, BATCH_BYTES));
            batch = out;
        }
        encoder.encode(pdu, data, out);
        if (full != null && full != out) {
            // last, as writing may lead back here: PDUs leave in their order
            write(full);
        }
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        ByteBuf out = batch;
        if (out != null) {
            batch = null;
            write(out);
        }
        channel.flush();
    }

    private void write(ByteBuf out) {
        TlsSession session = tls;
        if (session == null) {
            channel.write(out);
            return;
        }
        try {
            session.encrypt(out);
        } catch (IOException e) {
            channel.pipeline().fireExceptionCaught(e);
        } finally {
            out.release();
        }
        writeOutput(session);
    }

    private void writeOutput(TlsSession session) {
        ByteBuf records = session.output(channel.alloc());
        if (records != null) {
            channel.write(records);
        }
    }

    @Override
    public void configure(boolean headerDigest, boolean dataDigest, int hostAlignment) {
        encoder.configure(headerDigest, dataDigest, hostAlignment);
    }

    @Override
    public void close() {
        if (!closing) {
            flush();
            closing = true;
            if (tls != null) {
                closeTls(tls);
            }
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            // who does not take what is left is not waited for
            shard.schedule(LINGER_NANOS, channel::close);
        }
    }

    private void closeTls(TlsSession session) {
        try {
            session.close();
        } catch (IOException e) {
            LOG.debug("no close_notify for {}", channel.remoteAddress(), e);
        }
        writeOutput(session);
    }

    @Override
    public void pauseReading(boolean pauses) {
        isPaused = pauses;
        channel.config().setAutoRead(channel.isWritable() && !isPaused);
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    /** Beside Netty, which reads only when something is known to be there. */
    @Override
    public void look() {
        if (closing
                || !channel.isActive()
                || !channel.config().isAutoRead()
                || !(channel instanceof UnixChannel socket)) {
            return;
        }
        ByteBuf in = channel.alloc().directBuffer(BATCH_BYTES, BATCH_BYTES);
        try {
            ByteBuffer room = in.internalNioBuffer(0, BATCH_BYTES);
            int bytes = socket.fd().read(room, room.position(), room.limit());
            if (bytes >= 0) {
                in.writerIndex(bytes);
                onRead(in);
                flush();
            }
            // else Netty will find the end, too
        } catch (IOException e) {
            onGone(String.valueOf(e.getMessage()));
            channel.close();
        } finally {
            in.release();
        }
    }

    @Override
    public void moveTo(Shard home, Runnable then) {
        EventLoop loop = ((EventLoopShard) home).loop();
        if (tick != null) {
            tick.cancel();
        }
        channel.config().setAutoRead(false);
        channel.deregister()
                .addListener(_ ->
                        loop.register(channel)
                                .addListener(registered -> {
                                    shard = home;
                                    if (registered.isSuccess() && channel.isOpen()) {
                                        scheduleTick();
                                        then.run();
                                        notePastConnect();
                                        channel.config().setAutoRead(true);
                                    } else {
                                        onGone("connection was lost while it was connected");
                                        channel.close();
                                    }
                                }));
    }
}
