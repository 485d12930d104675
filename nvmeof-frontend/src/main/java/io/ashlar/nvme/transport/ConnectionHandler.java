package io.ashlar.nvme.transport;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.auth.TlsSession;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.pdu.ControllerPdu;
import io.ashlar.nvme.pdu.PduEncoder;
import io.ashlar.nvme.tcp.Effects;
import io.ashlar.nvme.tcp.TcpConnection;
import io.ashlar.volume.transport.FrontEndServer;
import io.ashlar.volume.transport.SocketHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an NVMe/TCP socket to its {@link TcpConnection}. A connection that begins with a TLS
 * handshake is decrypted here and not in the pipeline, which {@link #readNow} bypasses.
 */
final class ConnectionHandler extends SocketHandler<ControllerPdu> implements Effects {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    private final TargetContext target;
    private final PduEncoder encoder = new PduEncoder();
    private final TcpConnection machine;
    private boolean hasRead;
    private @Nullable TlsSession tls;

    /** The stamp of the read in which the incomplete TLS record began. */
    private long recordStamp;

    /**
     * @param isForDiscovery whether the listener serves discovery only
     * @param onPastConnect called once, when the connection has become a queue or has closed
     */
    ConnectionHandler(
            TargetContext target, Channel channel, boolean isForDiscovery, Runnable onPastConnect) {
        super(channel, onPastConnect);
        this.target = target;
        this.machine =
                new TcpConnection(
                        target,
                        String.valueOf(channel.remoteAddress()),
                        isForDiscovery,
                        shard(),
                        this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == FrontEndServer.SHUTDOWN) {
            machine.queue().drop("target shuts down");
        }
    }

    @Override
    protected void onRead(ByteBuf in, boolean queueEmpty) {
        try {
            if (!hasRead && in.isReadable()) {
                hasRead = true;
                if (in.getByte(in.readerIndex()) == TlsSession.FIRST_BYTE) {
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
                    channel().remoteAddress(),
                    e.getMessage());
            machine.queue().drop("TLS failed");
        }
    }

    /** A command is as old as the first byte of its record, however late the rest arrives. */
    private void onCiphertext(TlsSession session, ByteBuf in, boolean queueEmpty)
            throws IOException {
        machine.queue().onReceived(in.readableBytes(), queueEmpty);
        if (!session.isWithinRecord()) {
            recordStamp = machine.queue().stampOfLastRead();
        }
        long stamp = recordStamp;
        long records = session.records();
        ByteBuf plain = session.decrypt(in, channel().alloc());
        try {
            if (session.records() != records) {
                recordStamp = machine.queue().stampOfLastRead();
            }
            writeOutput(session);
            if (plain.isReadable()) {
                machine.onPlaintext(plain, session.psk(), stamp);
            }
        } finally {
            plain.release();
        }
        if (session.isClosed()) {
            machine.queue().drop("host has closed the TLS session");
        }
    }

    /** Bypasses Netty, which reads only after epoll has reported input. */
    @Override
    public void readNow() {
        Channel channel = channel();
        if (isClosing()
                || !channel.isActive()
                || !channel.config().isAutoRead()
                || !(channel instanceof UnixChannel socket)) {
            return;
        }
        ByteBuf in = channel.alloc().directBuffer(BATCH_BYTES, BATCH_BYTES);
        try {
            ByteBuffer buffer = in.internalNioBuffer(0, BATCH_BYTES);
            int bytes = socket.fd().read(buffer, buffer.position(), buffer.limit());
            // Netty detects the end of the stream by itself.
            if (bytes >= 0) {
                in.writerIndex(bytes);
                onRead(in, in.isWritable());
                flush();
            }
        } catch (IOException e) {
            abort(String.valueOf(e.getMessage()));
        } finally {
            in.release();
        }
    }

    @Override
    protected void onTick() {
        machine.queue().onTick();
    }

    @Override
    protected void onWritable() {
        machine.queue().onWritable();
    }

    @Override
    protected void onLost(String reason) {
        machine.queue().drop(reason);
    }

    @Override
    protected boolean isPastHandshake() {
        return machine.queue().isPastConnect();
    }

    @Override
    public void configure(boolean headerDigest, boolean dataDigest, int hostAlignment) {
        encoder.configure(headerDigest, dataDigest, hostAlignment);
    }

    @Override
    protected int encodedBytesMax(int dataBytes) {
        return PduEncoder.bytesMax(dataBytes);
    }

    @Override
    protected void encode(ControllerPdu pdu, Payload data, ByteBuf out) {
        encoder.encode(pdu, data, out);
    }

    @Override
    protected void write(ByteBuf out) {
        TlsSession session = tls;
        if (session == null) {
            super.write(out);
            return;
        }
        try {
            session.encrypt(out);
        } catch (IOException e) {
            channel().pipeline().fireExceptionCaught(e);
        } finally {
            out.release();
        }
        writeOutput(session);
    }

    @Override
    protected void writeTrailer() {
        TlsSession session = tls;
        if (session == null) {
            return;
        }
        try {
            session.close();
        } catch (IOException e) {
            LOG.debug("no close_notify for {}", channel().remoteAddress(), e);
        }
        writeOutput(session);
    }

    private void writeOutput(TlsSession session) {
        ByteBuf records = session.output(channel().alloc());
        if (records != null) {
            writeToChannel(records);
        }
    }
}
