package io.ashlar.volume.transport;

import io.ashlar.common.Shard;
import io.ashlar.common.data.Payload;
import io.ashlar.common.net.Bursts;
import io.ashlar.volume.memory.HostOutput;
import io.ashlar.volume.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a host's socket to a front end's state machine. It passes on input and a tick per
 * second, applies backpressure, and batches output: PDUs sent in one iteration of the event loop
 * share buffers and one flush. Unsent output counts against the node's memory budget. Confined to
 * the channel's event loop.
 *
 * @param <P> the PDUs that the front end sends
 */
public abstract class SocketHandler<P> extends ChannelInboundHandlerAdapter implements HostOutput {
    /** Small PDUs share a buffer of this size. */
    protected static final int BATCH_BYTES = 16 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SocketHandler.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a closing connection waits for the host to read the remaining output. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Channel channel;
    private final Runnable onEstablished;
    private final Runnable flushTask = this::flush;
    private final UnsentOutput unsent;
    private Shard shard;
    private @Nullable ByteBuf batch;
    private Shard.@Nullable Cancellable tick;
    private boolean isFlushScheduled;
    private boolean isClosing;
    private boolean isPaused;
    private boolean wasWritable = true;
    private boolean isHalfOpen = true;

    /**
     * @param onEstablished called once, when the connection is no longer half-open
     */
    protected SocketHandler(Channel channel, Runnable onEstablished) {
        this.channel = channel;
        this.unsent = new UnsentOutput(channel.eventLoop().ticker()::nanoTime);
        this.shard = new EventLoopShard(channel.eventLoop());
        this.onEstablished = onEstablished;
    }

    /**
     * Handles bytes read from the socket; the caller releases the buffer.
     *
     * @param queueEmpty whether the read emptied the socket's receive queue
     */
    protected abstract void onRead(ByteBuf in, boolean queueEmpty);

    /** Called once per second. */
    protected abstract void onTick();

    /** The unsent output has fallen below its low-water mark, or to zero. */
    protected abstract void onWritable();

    /** The socket is closed or has failed; may be called more than once. */
    protected abstract void onLost(String reason);

    /** Whether the login or Connect has completed, or the state machine has closed. */
    protected abstract boolean isPastHandshake();

    /** Upper bound on the encoded size of a PDU with this much data. */
    protected abstract int encodedBytesMax(int dataBytes);

    protected abstract void encode(P pdu, Payload data, ByteBuf out);

    /** Writes encoded PDUs to the channel, and takes ownership of the buffer. */
    protected void write(ByteBuf out) {
        writeToChannel(out);
    }

    /** Takes ownership of the buffer, and accounts for it until the socket has accepted it. */
    protected final void writeToChannel(ByteBuf out) {
        int capacity = out.capacity();
        long addedNanos = unsent.add(capacity);
        channel.write(out)
                .addListener(result -> {
                    if (result.isSuccess()) {
                        unsent.onSent(addedNanos);
                    }
                    unsent.remove(capacity);
                    onOutputChanged();
                });
    }

    /** Whether the host has read from a backlog of output since the last call. */
    protected final boolean takeOutputProgress() {
        return unsent.takeProgress();
    }

    /** Writes whatever must follow the last PDU. */
    protected void writeTrailer() {}

    protected final Channel channel() {
        return channel;
    }

    protected final Shard shard() {
        return shard;
    }

    protected final boolean isClosing() {
        return isClosing;
    }

    // ---- input

    @Override
    public final void handlerAdded(ChannelHandlerContext context) {
        scheduleTick();
    }

    private void scheduleTick() {
        tick = shard.schedule(TICK_NANOS, this::tick);
    }

    private void tick() {
        if (channel.isOpen()) {
            onTick();
            checkHandshake();
            scheduleTick();
        }
    }

    private void cancelTick() {
        if (tick != null) {
            tick.cancel();
        }
    }

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!isClosing) {
                // A read that did not fill its buffer has emptied the receive queue.
                onRead(in, in.isWritable());
                checkHandshake();
            }
        } finally {
            in.release();
        }
    }

    @Override
    public final void channelReadComplete(ChannelHandlerContext context) {
        flush();
    }

    private void onOutputChanged() {
        boolean hasChanged = wasWritable != unsent.isWritable();
        if (hasChanged) {
            wasWritable = unsent.isWritable();
            // Stop reading commands from a host that does not read its responses.
            channel.config().setAutoRead(wasWritable && !isPaused);
        }
        if (wasWritable && (hasChanged || unsent.isDrained())) {
            onWritable();
        }
    }

    /** Stops or resumes reading the socket. */
    public final void pauseReading(boolean pause) {
        isPaused = pause;
        channel.config().setAutoRead(wasWritable && !isPaused);
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        onDisconnected("connection was closed by the initiator");
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            abort(String.valueOf(cause.getMessage()));
        } else {
            LOG.error("bug in the handling of {}", channel.remoteAddress(), cause);
            abort("internal error");
        }
    }

    /** Closes the socket without writing the pending output. */
    protected final void abort(String reason) {
        onDisconnected(reason);
        channel.close();
    }

    private void onDisconnected(String reason) {
        cancelTick();
        onLost(reason);
        isClosing = true;
        ByteBuf dropped = batch;
        if (dropped != null) {
            batch = null;
            unsent.remove(dropped.capacity());
            dropped.release();
            onOutputChanged();
        }
        checkHandshake();
    }

    private void checkHandshake() {
        if (isHalfOpen && isPastHandshake()) {
            isHalfOpen = false;
            onEstablished.run();
        }
    }

    /** Moves the connection to another shard. Nothing is read until {@code then} has run there. */
    public final void moveTo(Shard home, Runnable then) {
        cancelTick();
        ((EventLoopShard) home)
                .adopt(
                        channel,
                        () -> {
                            shard = home;
                            scheduleTick();
                            then.run();
                            checkHandshake();
                        },
                        () -> {
                            shard = home;
                            abort("connection was lost while it moved to another event loop");
                        });
    }

    // ---- output

    /** Queues a PDU; it is flushed at the end of this iteration of the event loop. */
    public final void send(P pdu, Payload data) {
        if (isClosing) {
            return;
        }
        int bytes = encodedBytesMax(data.length());
        ByteBuf full = batch;
        ByteBuf out = full;
        if (out == null || out.writableBytes() < bytes) {
            int capacity = Math.max(bytes, BATCH_BYTES);
            out = channel.alloc().directBuffer(capacity, capacity);
            unsent.add(out.capacity());
            batch = out;
        }
        encode(pdu, data, out);
        if (full != null && full != out) {
            // After encoding, because a write may re-enter this method and PDUs must stay in order.
            writeBatch(full);
        }
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            Bursts.runAfter(channel.eventLoop(), flushTask);
        }
    }

    protected final void flush() {
        isFlushScheduled = false;
        ByteBuf out = batch;
        if (out != null) {
            batch = null;
            writeBatch(out);
        }
        channel.flush();
        onOutputChanged();
    }

    private void writeBatch(ByteBuf out) {
        int capacity = out.capacity();
        write(out);
        unsent.remove(capacity);
    }

    /** Stops reading, and closes the socket after all pending output is written. */
    public final void close() {
        if (!isClosing) {
            flush();
            isClosing = true;
            writeTrailer();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            shard.schedule(LINGER_NANOS, channel::close);
        }
    }

    @Override
    public final boolean isWritable() {
        return unsent.isWritable();
    }

    @Override
    public final boolean isDrained() {
        return unsent.isDrained();
    }

    @Override
    public final boolean isSlow() {
        return unsent.isSlow();
    }

    @Override
    public final void chargeTo(MemoryBudget.Share share) {
        unsent.chargeTo(share);
    }
}
