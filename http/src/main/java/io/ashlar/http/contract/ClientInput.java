package io.ashlar.http.contract;

import io.helidon.common.buffers.DataReader;
import io.helidon.webserver.CloseConnectionException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The input side of an HTTP connection. The web server does not read while a handler runs, so it
 * cannot tell that the client has closed the connection; this class finds out by reading ahead.
 * Owned by the connection's thread, which also runs the handlers.
 */
public final class ClientInput {
    public static final ScopedValue<ClientInput> CURRENT = ScopedValue.newInstance();

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final int POLLS_MAX = 100;

    private final DataReader socket;
    private @Nullable CompletableFuture<byte[]> readAhead;

    public ClientInput(DataReader socket) {
        this.socket = socket;
    }

    /** Whether the client of the current request has closed its connection, or its sending half. */
    public static boolean isCurrentClosed() {
        return CURRENT.isBound() && CURRENT.get().isClosed();
    }

    /**
     * Blocks for the next bytes. At the end of the stream it throws what the web server expects.
     */
    public byte[] read() {
        CompletableFuture<byte[]> pending = readAhead;
        if (pending == null) {
            return readSocket();
        }
        readAhead = null;
        try {
            return pending.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("interrupted while reading", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
    }

    private byte[] readSocket() {
        socket.ensureAvailable();
        return socket.readBytes(socket.available());
    }

    private boolean isClosed() {
        if (readAhead == null) {
            readAhead =
                    CompletableFuture.supplyAsync(this::readSocket, ClientInput::runUntilBlocked);
        }
        return readAhead.isCompletedExceptionally();
    }

    /** Starts the read on its own thread, and returns when it has ended or waits for input. */
    private static void runUntilBlocked(Runnable read) {
        Thread reader = Thread.ofVirtual().name("api-read-ahead").start(read);
        try {
            for (int i = 0; i < POLLS_MAX; i++) {
                if (reader.join(POLL_INTERVAL) || reader.getState() != Thread.State.RUNNABLE) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
