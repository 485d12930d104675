package io.ashlar.systemtests.mirror;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * TCP proxies on loopback with a round trip of 50 ms and one shared rate. A cut link delivers
 * nothing, and resets nothing.
 */
final class WideAreaLink implements AutoCloseable {
    static final long FAST = 12_500_000;
    private static final long ONE_WAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final int SEGMENT_BYTES = 32 << 10;

    private record Segment(byte[] data, long dueNanos) {}

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong freeNanos = new AtomicLong(System.nanoTime());
    final AtomicLong carriedBytes = new AtomicLong();
    volatile long bytesPerSecond = FAST;
    volatile boolean isCut;

    /** Returns an address that leads to the server. */
    String to(URI server) throws IOException {
        ServerSocket listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
        threads.execute(() -> {
            try (listener) {
                while (true) {
                    Socket client = listener.accept();
                    threads.execute(() -> connect(client, server));
                }
            } catch (IOException _) {
                // The link was closed.
            }
        });
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void connect(Socket client, URI address) {
        try (client;
                Socket server = new Socket(address.getHost(), address.getPort())) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            threads.execute(() -> carry(client, server));
            carry(server, client);
        } catch (IOException _) {
            // The node is down, and the client sees its connection close.
        }
    }

    private void carry(Socket from, Socket to) {
        BlockingQueue<Segment> inFlight = new LinkedBlockingQueue<>();
        threads.execute(() -> receive(from, inFlight));
        try (to) {
            for (Segment next = inFlight.take(); next.data().length > 0; next = inFlight.take()) {
                TimeUnit.NANOSECONDS.sleep(next.dueNanos() - System.nanoTime());
                while (isCut) {
                    Thread.sleep(20);
                }
                to.getOutputStream().write(next.data());
                carriedBytes.addAndGet(next.data().length);
            }
        } catch (IOException | InterruptedException _) {
            // Both ends see their connection close.
        }
    }

    private void receive(Socket from, BlockingQueue<Segment> inFlight) {
        byte[] buffer = new byte[SEGMENT_BYTES];
        try {
            InputStream in = from.getInputStream();
            for (int bytes = in.read(buffer); bytes > 0; bytes = in.read(buffer)) {
                long now = System.nanoTime();
                long cost = TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
                long sent = freeNanos.updateAndGet(free -> Math.max(free, now) + cost);
                inFlight.add(new Segment(Arrays.copyOf(buffer, bytes), sent + ONE_WAY_NANOS));
                TimeUnit.NANOSECONDS.sleep(sent - now);
            }
        } catch (IOException | InterruptedException _) {
            // The end of the stream follows.
        }
        inFlight.add(new Segment(new byte[0], 0));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
