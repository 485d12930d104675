package io.ashlar.http.nbd;

import io.ashlar.security.ClusterTrust;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's socket, with a deadline that closes it. Only {@link #send} and {@link #abort} are
 * thread-safe.
 */
final class ClientStream implements AutoCloseable {
    interface Message {
        void write() throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClientStream.class);

    private final Socket socket;
    private final ScheduledExecutorService timer;
    private @Nullable SSLSocket secured;
    private DataInputStream in;
    private DataOutputStream out;
    private @Nullable Future<?> deadline;

    ClientStream(Socket socket, ScheduledExecutorService timer) throws IOException {
        this.socket = socket;
        this.timer = timer;
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        // Unbuffered, so that nothing sent before the TLS handshake is taken as part of the
        // session.
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    DataInputStream in() {
        return in;
    }

    DataOutputStream out() {
        return out;
    }

    void startTls(SSLSocketFactory factory) throws IOException {
        SSLSocket secure = (SSLSocket) factory.createSocket(socket, null, true);
        secure.setEnabledProtocols(new String[] {ClusterTrust.PROTOCOL});
        secure.startHandshake();
        secured = secure;
        in = new DataInputStream(secure.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(secure.getOutputStream()));
    }

    /** Replaces the deadline. */
    void closeAfter(Duration timeout) {
        clearDeadline();
        deadline = abortAfter(timeout);
    }

    private Future<?> abortAfter(Duration timeout) {
        return timer.schedule(this::abort, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Writes a message to {@link #out} in one piece, and aborts if that takes too long. */
    synchronized void send(Duration timeout, Message message) throws IOException {
        Future<?> limit = abortAfter(timeout);
        try {
            message.write();
            out.flush();
        } finally {
            limit.cancel(false);
        }
    }

    /** Closes the socket, so that all reads and writes fail. */
    void abort() {
        close(socket);
    }

    void clearDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    /**
     * Sends {@code close_notify} alone. {@link SSLSocket#close()} sends {@code user_canceled}
     * first, which GnuTLS reports as a fatal alert.
     */
    @Override
    public void close() throws IOException {
        try {
            if (secured != null && !socket.isClosed()) {
                closeAfter(Duration.ofSeconds(1));
                secured.shutdownOutput();
            }
        } finally {
            clearDeadline();
            close(socket);
        }
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("cannot close an NBD connection", e);
        }
    }
}
