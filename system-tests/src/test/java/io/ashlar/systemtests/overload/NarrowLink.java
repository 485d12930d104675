package io.ashlar.systemtests.overload;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy on loopback that limits the rate from a portal to its hosts, over all connections.
 * Its receive buffers are small, so the backlog stays in the node.
 */
final class NarrowLink implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket server = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
    private final InetSocketAddress portal;
    private final long bytesPerSecond;

    /** When the bytes that were admitted so far have passed the link. */
    private final AtomicLong freeNanos = new AtomicLong(System.nanoTime());

    private volatile boolean isLimited = true;

    NarrowLink(InetSocketAddress portal, long bytesPerSecond) throws IOException {
        this.portal = portal;
        this.bytesPerSecond = bytesPerSecond;
        Thread.ofVirtual().start(this::accept);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    void removeLimit() {
        isLimited = false;
    }

    private void accept() {
        try {
            while (true) {
                Socket host = server.accept();
                Socket node = new Socket();
                host.setTcpNoDelay(true);
                node.setTcpNoDelay(true);
                node.setReceiveBufferSize(4 * BUFFER_BYTES);
                Thread.ofVirtual().start(() -> connect(host, node));
            }
        } catch (IOException _) {
            // The listener was closed.
        }
    }

    private void connect(Socket host, Socket node) {
        try (host;
                node) {
            node.connect(portal);
            Thread.ofVirtual().start(() -> copy(host, node, false));
            copy(node, host, true);
        } catch (IOException _) {
            // The host sees its connection close.
        }
    }

    private void copy(Socket from, Socket to, boolean isPaced) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                if (isPaced && isLimited) {
                    pace(bytes);
                }
                out.write(buffer, 0, bytes);
            }
        } catch (IOException | InterruptedException _) {
            // Both ends see their connection close.
        }
    }

    private void pace(int bytes) throws InterruptedException {
        long now = System.nanoTime();
        long cost = bytes * 1_000_000_000L / bytesPerSecond;
        long due = freeNanos.updateAndGet(free -> (free - now > 0 ? free : now) + cost);
        Thread.sleep(Duration.ofNanos(due - now));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
