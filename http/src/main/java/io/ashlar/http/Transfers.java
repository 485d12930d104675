package io.ashlar.http;

import io.ashlar.common.time.Clock;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes HTTP bodies, and closes the connection of a client that does not move {@value
 * #SLICE_BYTES} bytes within the timeout. The web server has no timeout while a handler runs.
 *
 * <p>Callers are the virtual threads of connections: an interrupt closes the socket that such a
 * thread is blocked on.
 */
final class Transfers implements AutoCloseable {
    private static final int SLICE_BYTES = 64 << 10;

    private interface Transfer {
        void run(Deadline deadline) throws IOException;
    }

    private final Duration timeout;
    private final Clock clock;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("api-timeouts").daemon().factory());

    Transfers(Duration timeout, Clock clock) {
        this.clock = clock;
        this.timeout = timeout;
        timer.setRemoveOnCancelPolicy(true);
    }

    /**
     * Reads the whole body, whose length the web server limits.
     *
     * @return at most {@code keptBytesMax} bytes from its beginning
     */
    byte[] read(ServerRequest request, int keptBytesMax) {
        if (!request.content().hasEntity()) {
            return new byte[0];
        }
        byte[] kept =
                new byte
                        [Math.clamp(
                                request.headers().contentLength().orElse(keptBytesMax),
                                0,
                                keptBytesMax)];
        ByteBuffer filled = ByteBuffer.wrap(kept);
        run(deadline -> {
            InputStream in = request.content().inputStream();
            int count;
            do {
                count =
                        in.readNBytes(
                                kept, filled.position(), Math.min(SLICE_BYTES, filled.remaining()));
                filled.position(filled.position() + count);
                deadline.restart();
            } while (count == SLICE_BYTES);
            while (in.read() >= 0) { // what is not kept
                in.readNBytes(SLICE_BYTES);
                deadline.restart();
            }
        });
        return filled.hasRemaining() ? Arrays.copyOf(kept, filled.position()) : kept;
    }

    /** Sends the response, with a body unless that is empty. */
    void send(ServerResponse response, byte[] body) {
        run(deadline -> {
            if (body.length == 0) {
                response.send();
            } else if (body.length <= SLICE_BYTES) {
                response.send(body);
            } else {
                response.headers().contentLength(body.length);
                OutputStream out = response.outputStream();
                for (int at = 0; at < body.length; at += SLICE_BYTES) {
                    out.write(body, at, Math.min(SLICE_BYTES, body.length - at));
                    deadline.restart();
                }
                out.close();
            }
        });
    }

    /** Sends a body of this length, of which only one slice is in memory. */
    void send(ServerResponse response, StreamedResponse.Body body, long bodyBytes) {
        run(deadline -> {
            try (InputStream in = body.open()) {
                response.headers().contentLength(bodyBytes);
                OutputStream out = response.outputStream();
                byte[] slice = new byte[SLICE_BYTES];
                int count;
                while ((count = in.readNBytes(slice, 0, slice.length)) > 0) {
                    out.write(slice, 0, count);
                    deadline.restart();
                }
                out.close();
            }
        });
    }

    private void run(Transfer transfer) {
        Deadline deadline = new Deadline();
        try {
            deadline.restart();
            transfer.run(deadline);
        } catch (IOException | UncheckedIOException | RejectedExecutionException e) {
            throw new CloseConnectionException("the transfer failed", e);
        } finally {
            deadline.end();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /** Interrupts the thread that created it, unless it is restarted or ended in time. */
    private final class Deadline {
        private final Thread thread = Thread.currentThread();
        private @Nullable Future<?> alarm;
        private boolean hasExpired;
        private long dueNanos;

        synchronized void restart() {
            dueNanos = clock.nanos() + timeout.toNanos();
            if (alarm == null) {
                check();
            }
        }

        private void check() {
            long left = dueNanos - clock.nanos();
            if (left > 0) {
                alarm = timer.schedule(this::onAlarm, left, TimeUnit.NANOSECONDS);
            } else {
                hasExpired = true;
                thread.interrupt();
            }
        }

        private synchronized void onAlarm() {
            if (alarm != null) {
                check();
            }
        }

        /** Throws after an expiry, so that no handler runs with a pending interrupt. */
        synchronized void end() {
            cancel();
            if (hasExpired) {
                throw new CloseConnectionException("the client is too slow");
            }
        }

        private void cancel() {
            if (alarm != null) {
                alarm.cancel(false);
                alarm = null;
            }
        }
    }
}
