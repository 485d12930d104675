package io.ashlar.replication.transport;

import io.ashlar.replication.transport.frames.PeerFrame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.net.SocketAddress;

/** A link that is a TCP socket. The channel's handler passes its events to the listener. */
final class TcpLink implements Link {
    private final Channel channel;
    private final Listener listener;
    private long nextSequence;

    TcpLink(Channel channel, Listener listener) {
        this.channel = channel;
        this.listener = listener;
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void connect(SocketAddress peer) {
        channel.connect(peer)
                .addListener(future -> {
                    if (!future.isSuccess()) {
                        listener.onFailure(FrameDecoder.describe(future.cause()));
                    }
                });
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void write(ByteBuf frames) {
        nextSequence = PeerFrame.stampAll(frames, nextSequence);
        channel.write(frames, channel.voidPromise());
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public void setReading(boolean isReading) {
        channel.config().setAutoRead(isReading);
    }

    @Override
    public void readOnce() {
        channel.read();
    }

    /** Sends a last frame, then closes. */
    void closeAfter(ByteBuf frame) {
        PeerFrame.stamp(frame, nextSequence++);
        channel.writeAndFlush(frame).addListener(_ -> close());
    }

    @Override
    public void close() {
        channel.close();
    }
}
