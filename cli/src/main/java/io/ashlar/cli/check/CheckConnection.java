package io.ashlar.cli.check;

import io.ashlar.common.HostPort;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another server's {@link Responder}. It begins with {@link #MAGIC}; then each
 * request is one byte and its arguments. Every call has a deadline. Not thread-safe.
 */
final class CheckConnection implements AutoCloseable {
    /** "ACK" and the protocol's version. */
    static final int MAGIC = 0x4143_4B01;

    /** Answered with a {@link Greeting}. The server then waits for this connection to end. */
    static final int HELLO = 'H';

    /** Reserves the server's link until this connection ends; answered with a boolean. */
    static final int RESERVE = 'R';

    /** Answered with the wall clock, in microseconds. */
    static final int PING = 'P';

    /** A length and that many bytes in all, with this header; answered with as many. */
    static final int ECHO = 'E';

    /** Followed by {@link #BLOCK_BYTES} bytes; not answered. */
    static final int DISCARD = 'D';

    static final int ECHO_HEADER_BYTES = 5;
    static final int BLOCK_BYTES = 128 << 10;

    /** Long enough for two retransmissions of a SYN. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ECHO_TIMEOUT = Duration.ofSeconds(4);

    /** Random, so that a compressing tunnel does not raise the throughput. */
    static final byte[] PAYLOAD = new byte[BLOCK_BYTES];

    static {
        new SplittableRandom(1).nextBytes(PAYLOAD);
    }

    /**
     * @param offsetMillis how far the other server's clock is ahead
     */
    record Ping(double roundTripMillis, double offsetMillis) {}

    private interface Exchange<T> {
        T run() throws IOException;
    }

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Sends nothing before the first request. */
    CheckConnection(Socket socket) throws IOException {
        this.socket = socket;
        in = input(socket);
        out = output(socket);
        out.writeInt(MAGIC);
    }

    /**
     * @param from null lets the routing table choose
     */
    static Socket connect(HostPort to, @Nullable InetAddress from) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            if (from != null) {
                socket.bind(new InetSocketAddress(from, 0));
            }
            socket.connect(to.socketAddress(), (int) CONNECT_TIMEOUT.toMillis());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    static DataInputStream input(Socket socket) throws IOException {
        return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** A whole echo fits its buffer, and so leaves in one write. */
    static DataOutputStream output(Socket socket) throws IOException {
        return new DataOutputStream(
                new BufferedOutputStream(socket.getOutputStream(), BLOCK_BYTES + 1));
    }

    static long wallMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    InetAddress localAddress() {
        return socket.getLocalAddress();
    }

    Greeting hello() throws IOException {
        return within(TIMEOUT, () -> Greeting.read(request(HELLO)));
    }

    boolean reserve() throws IOException {
        return within(TIMEOUT, () -> request(RESERVE).readBoolean());
    }

    Ping ping() throws IOException {
        return within(
                TIMEOUT,
                () -> {
                    long sentMicros = wallMicros();
                    long began = System.nanoTime();
                    long theirMicros = request(PING).readLong();
                    double millis = (System.nanoTime() - began) / 1e6;
                    return new Ping(millis, (theirMicros - sentMicros) / 1e3 - millis / 2);
                });
    }

    /** Sends this many bytes in one write, and receives as many. */
    void echo(int bytes) throws IOException {
        within(
                ECHO_TIMEOUT,
                () -> {
                    out.writeByte(ECHO);
                    out.writeInt(bytes);
                    out.write(PAYLOAD, 0, bytes - ECHO_HEADER_BYTES);
                    out.flush();
                    in.skipNBytes(bytes);
                    return bytes;
                });
    }

    /** Sends for some time, and returns the rate at which the data has arrived. */
    long bytesPerSecond(Duration time) throws IOException {
        return within(
                TIMEOUT.plus(time),
                () -> {
                    long began = System.nanoTime();
                    long bytes = 0;
                    for (; System.nanoTime() - began < time.toNanos(); bytes += BLOCK_BYTES) {
                        out.writeByte(DISCARD);
                        out.write(PAYLOAD);
                    }
                    request(PING).readLong();
                    return (long) (bytes * 1e9 / (System.nanoTime() - began));
                });
    }

    private DataInputStream request(int kind) throws IOException {
        out.writeByte(kind);
        out.flush();
        return in;
    }

    /** A socket's own timeout does not apply to writes. */
    private <T> T within(Duration timeout, Exchange<T> exchange) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        var timer =
                CompletableFuture.runAsync(
                        this::close,
                        CompletableFuture.delayedExecutor(timeout.toNanos(), TimeUnit.NANOSECONDS));
        try {
            return exchange.run();
        } catch (IOException e) {
            throw System.nanoTime() - deadline < 0
                    ? e
                    : new SocketTimeoutException("no answer within " + timeout.toSeconds() + " s");
        } finally {
            timer.cancel(false);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing more is sent.
        }
    }
}
