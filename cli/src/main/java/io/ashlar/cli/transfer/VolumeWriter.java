package io.ashlar.cli.transfer;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.backup.Futures;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.text.Progress;
import io.ashlar.common.data.Payload;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Writes imported data with several requests in flight, and records its progress in the cluster. It
 * skips what was written before an interruption. Not thread-safe.
 */
final class VolumeWriter implements AutoCloseable {
    private static final int PIECES = 12;
    private static final Duration NOTE = Duration.ofSeconds(5);

    /** Maximum bytes to zero per request. */
    private static final long ZEROS_MAX = 1L << 30;

    private record Piece(long end, long bytes, Future<?> written) {}

    private final RetryingClient client;
    private final String volume;
    private final UUID stream;
    private final long start;
    private final Progress progress;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Piece> ahead = new ArrayDeque<>();

    /** Progress is recorded after the first piece, so that short imports show it too. */
    private long notedNanos = System.nanoTime() - NOTE.toNanos();

    VolumeWriter(RetryingClient client, String volume, Schemas.Import begun, Progress progress) {
        this.client = client;
        this.volume = volume;
        this.stream = begun.stream();
        this.start = begun.position();
        this.progress = progress;
        if (begun.ownerApi() != null) {
            client.prefer(begun.ownerApi());
        }
    }

    void data(long offset, Payload data) {
        submit(
                offset,
                data.length(),
                data.length(),
                () -> {
                    byte[] body =
                            data.length() == data.array().length
                                    ? data.array()
                                    : data.toByteArray();
                    String checksum = RetryingClient.checksum(body);
                    client.send(Api.writeImport(volume, body, stream, offset, null, checksum));
                });
    }

    void zeros(long offset, long length) {
        for (long at = offset; at < offset + length; at += ZEROS_MAX) {
            long from = at;
            long bytes = Math.min(ZEROS_MAX, offset + length - at);
            var zeroing = Api.writeImport(volume, null, stream, from, bytes, null);
            submit(from, bytes, 0, () -> client.send(zeroing));
        }
    }

    private void submit(long offset, long length, long moved, Runnable write) {
        if (offset + length <= start) {
            return;
        }
        if (ahead.size() >= PIECES) {
            take();
        }
        ahead.add(new Piece(offset + length, moved, threads.submit(write)));
    }

    private void take() {
        Piece piece = ahead.remove();
        Futures.await(piece.written());
        progress.at(piece.end(), piece.bytes());
        if (System.nanoTime() - notedNanos > NOTE.toNanos()) {
            notedNanos = System.nanoTime();
            client.send(Api.noteImport(volume, stream, piece.end()));
        }
    }

    /** Returns when all data is on stable storage. */
    void finish() {
        while (!ahead.isEmpty()) {
            take();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
