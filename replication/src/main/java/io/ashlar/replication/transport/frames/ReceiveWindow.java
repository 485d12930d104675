package io.ashlar.replication.transport.frames;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits a peer's TCP window to twice the bandwidth-delay product of a fast link. If this node
 * reads too slowly, the backlog then stays in the sender's {@link FrameBacklog}, where small frames
 * pass it, and not in the receive buffer. Owned by the channel's event loop.
 */
public final class ReceiveWindow {
    static final int BYTES_MIN = 512 << 10;

    /** A longer link keeps the kernel's own limit. */
    static final int BYTES_MAX = 4 << 20;

    /** 25 Gbit/s, which is more than one event loop can receive. */
    private static final long BYTES_PER_MICROSECOND = 3_125;

    /** Leaves the limit to the receive buffer. */
    static final int UNLIMITED = 1 << 30;

    private static final Logger LOG = LoggerFactory.getLogger(ReceiveWindow.class);

    private static final int SOL_TCP = 6;

    /** Where struct tcp_info has the shortest round trip of the last five minutes. */
    private static final int MIN_RTT_AT = 148;

    private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
            new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", SOL_TCP, 10);
    private static final ChannelOption<ByteBuffer> TCP_INFO =
            new RawUnixChannelOption("TCP_INFO", SOL_TCP, 11, MIN_RTT_AT + Integer.BYTES);

    private final Channel channel;
    private boolean isSupported;
    private int bytes = UNLIMITED;

    public ReceiveWindow(Channel channel) {
        this.channel = channel;
        this.isSupported = channel instanceof EpollSocketChannel;
    }

    /**
     * @param roundTripMicros 0 if it was not measured
     */
    static int bytesFor(long roundTripMicros) {
        long bytes = 2 * roundTripMicros * BYTES_PER_MICROSECOND;
        return bytes == 0 || bytes > BYTES_MAX ? UNLIMITED : (int) Math.max(bytes, BYTES_MIN);
    }

    /** The limit that was last set. */
    int bytes() {
        return bytes;
    }

    /**
     * Must be repeated: the route may change, and the kernel raises the limit whenever it enlarges
     * the buffer.
     */
    public void update() {
        if (!isSupported || !channel.isOpen()) {
            return;
        }
        try {
            ByteBuffer info = channel.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
            int wanted = bytesFor(Integer.toUnsignedLong(info.getInt(MIN_RTT_AT)));
            if (wanted != UNLIMITED || bytes != UNLIMITED) {
                channel.config().setOption(TCP_WINDOW_CLAMP, wanted);
                bytes = wanted;
            }
        } catch (ChannelException e) {
            isSupported = false;
            LOG.debug(
                    "the TCP window for {} is not limited: {}",
                    channel.remoteAddress(),
                    e.toString());
        }
    }
}
