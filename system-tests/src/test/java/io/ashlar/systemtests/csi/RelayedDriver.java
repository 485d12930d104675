package io.ashlar.systemtests.csi;

import io.ashlar.csi.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * Runs the driver in a guest, with a TCP port that leads to its Unix socket, so that a test outside
 * can call it.
 */
final class RelayedDriver {
    static final int PORT = 10_000;
    static final String SOCKET = "/run/csi.sock";

    private RelayedDriver() {}

    static void main(String[] arguments) throws IOException {
        var listener = ServerSocketChannel.open().bind(new InetSocketAddress(PORT));
        Thread.ofPlatform()
                .daemon()
                .start(() -> relay(listener, UnixDomainSocketAddress.of(SOCKET)));
        Main.main(arguments);
    }

    static void relay(ServerSocketChannel listener, UnixDomainSocketAddress socket) {
        while (listener.isOpen()) {
            try {
                SocketChannel client = listener.accept();
                SocketChannel driver = SocketChannel.open(socket);
                Thread.ofPlatform().daemon().start(() -> copy(client, driver));
                Thread.ofPlatform().daemon().start(() -> copy(driver, client));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) {
        try (from;
                to) {
            for (var buffer = ByteBuffer.allocate(8192); from.read(buffer) >= 0; buffer.clear()) {
                to.write(buffer.flip());
            }
        } catch (IOException e) {
            System.err.println("the relayed connection has ended: " + e);
        }
    }
}
