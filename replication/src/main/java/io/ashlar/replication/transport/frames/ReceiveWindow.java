package io.ashlar.replication.transport.frames;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.OptionalInt;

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

    private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
            new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);

    private final Channel channel;
    private final OptionalInt bytes;

    /** Call it before the connection carries data, which would add to its round trip. */
    public ReceiveWindow(Channel channel) {
        this.channel = channel;
        this.bytes =
                channel instanceof EpollSocketChannel socket && socket.isOpen()
                        ? bytesFor(socket.tcpInfo().rtt())
                        : OptionalInt.empty();
    }

    /** Empty for a round trip that is long, or 0 because it was not measured. */
    static OptionalInt bytesFor(long roundTripMicros) {
        long bytes = 2 * roundTripMicros * BYTES_PER_MICROSECOND;
        return bytes == 0 || bytes > BYTES_MAX
                ? OptionalInt.empty()
                : OptionalInt.of((int) Math.max(bytes, BYTES_MIN));
    }

    /** Must be repeated, since the kernel raises the limit whenever it enlarges the buffer. */
    public void apply() {
        if (bytes.isPresent() && channel.isOpen()) {
            channel.config().setOption(TCP_WINDOW_CLAMP, bytes.getAsInt());
        }
    }
}
