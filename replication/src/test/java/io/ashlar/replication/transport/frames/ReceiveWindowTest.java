package io.ashlar.replication.transport.frames;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The window must never be what limits a link's rate. */
class ReceiveWindowTest {
    @Test
    void theWindowFollowsTheRoundTrip() {
        assertThat(ReceiveWindow.bytesFor(20)).isEqualTo(ReceiveWindow.BYTES_MIN);
        assertThat(ReceiveWindow.bytesFor(400)).isEqualTo(2_500_000);
        assertThat(ReceiveWindow.bytesFor(5_000))
                .as("between sites")
                .isEqualTo(ReceiveWindow.UNLIMITED);
        assertThat(ReceiveWindow.bytesFor(0)).as("not measured").isEqualTo(ReceiveWindow.UNLIMITED);
    }

    /** The kernel measures the round trip of its own handshake, which no busy process delays. */
    @Test
    void aConnectionOnLoopbackIsLimited() throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            int least = ReceiveWindow.UNLIMITED;
            for (int i = 0; i < 5; i++) {
                Channel channel = new EpollSocketChannel();
                loops.register(channel).sync();
                channel.connect(server.getLocalSocketAddress()).sync();
                ReceiveWindow window = new ReceiveWindow(channel);
                window.update();
                least = Math.min(least, window.bytes());
                channel.close().sync();
            }
            assertThat(least).isLessThanOrEqualTo(ReceiveWindow.BYTES_MAX);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
