package io.ashlar.benchmarks.ladder;

import io.ashlar.replication.transport.EventLoopShard;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection that handles messages in place, and sends once per turn of its event loop. */
abstract class Connection extends ByteToMessageDecoder {
    private static final int BATCH_BYTES = 16 << 10;

    private final Channel channel;
    private final Runnable flush = this::flush;
    private @Nullable ByteBuf batch;

    Connection(Channel channel) {
        this.channel = channel;
    }

    /** Consumes one message and returns true, or returns false if it is incomplete. */
    abstract boolean receive(ByteBuf in);

    @Override
    protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        while (receive(in)) {}
    }

    /** Returns the buffer to which the next message is appended. */
    final ByteBuf out() {
        if (batch == null) {
            batch = channel.alloc().directBuffer(BATCH_BYTES);
            channel.eventLoop().execute(flush);
        }
        return batch;
    }

    private void flush() {
        channel.writeAndFlush(batch, channel.voidPromise());
        batch = null;
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        EventLoopShard.haltOnBug(cause);
    }
}
