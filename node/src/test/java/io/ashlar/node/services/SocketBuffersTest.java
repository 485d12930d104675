package io.ashlar.node.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that lay deeper in its socket than is believed would pass the fence. */
class SocketBuffersTest {
    private static final int ROUND_BYTES = 4 << 20;

    @TempDir Path directory;

    @Test
    void theGreatestSizeThatEverStoodCounts() throws IOException {
        Path limits = Files.writeString(directory.resolve("tcp_rmem"), "4096\t131072\t6291456\n");
        SocketBuffers sockets = new SocketBuffers(limits);
        assertThat(sockets.receiveBytesMax()).isEqualTo(6 << 20);
        Files.writeString(limits, "4096\t131072\t33554432\n");
        sockets.poll();
        assertThat(sockets.receiveBytesMax()).isEqualTo(32 << 20);
        Files.writeString(limits, "4096\t131072\t6291456\n");
        sockets.poll();
        assertThat(sockets.receiveBytesMax()).isEqualTo(32 << 20); // of sockets that stand
    }

    @Test
    void whereNoSizeIsToldAnythingMayLieInASocket() {
        assertThat(new SocketBuffers(directory.resolve("absent")).receiveBytesMax())
                .isEqualTo(Integer.MAX_VALUE);
    }

    /** Has the kernel grow a socket's buffer by reading fast, then reads no more. */
    @Test
    void noSocketOfThisKernelHoldsMoreUnread() throws IOException {
        SocketBuffers sockets = new SocketBuffers(SocketBuffers.LIMITS);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                SocketChannel host =
                        SocketChannel.open(new InetSocketAddress(loopback, server.getLocalPort()));
                Socket accepted = server.accept()) {
            host.configureBlocking(false);
            ByteBuffer data = ByteBuffer.allocateDirect(1 << 20);
            byte[] in = new byte[1 << 20];
            int held = 0;
            for (int round = 0; round < 20; round++) {
                for (int sent = 1; sent > 0; ) {
                    data.clear();
                    sent = host.write(data);
                }
                held = Math.max(held, accepted.getInputStream().available());
                for (int read = 0;
                        read < ROUND_BYTES && accepted.getInputStream().available() > 0; ) {
                    read += accepted.getInputStream().read(in);
                }
            }
            assertThat(held).isPositive().isLessThanOrEqualTo(sockets.receiveBytesMax());
            System.out.println("a socket held " + held + " bytes unread");
        }
    }
}
