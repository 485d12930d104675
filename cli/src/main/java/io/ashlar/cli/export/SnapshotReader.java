package io.ashlar.cli.export;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.backup.Futures;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.client.SnapshotName;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.ZeroRuns;
import io.ashlar.cli.text.Progress;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Copies a snapshot's data to a sink in order, with several reads in flight. */
final class SnapshotReader {
    private static final int PIECE_BYTES = Sizes.PAYLOAD_BYTES_MAX;
    private static final int PIECES = 12;

    /** The shortest run of zero blocks that is passed on as zeros instead of data. */
    private static final int ZERO_BYTES_MIN = 64 << 10;

    private record Piece(long offset, long length, Future<Optional<Payload>> data) {}

    private final RetryingClient client;
    private final SnapshotName snapshot;
    private final ExportSink sink;
    private final Progress progress;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Piece> ahead = new ArrayDeque<>();

    /** Lets a node write one audit entry for all reads. */
    private final String export = UUID.randomUUID().toString();

    SnapshotReader(
            RetryingClient client, SnapshotName snapshot, ExportSink sink, Progress progress) {
        this.client = client;
        this.snapshot = snapshot;
        this.sink = sink;
        this.progress = progress;
    }

    /**
     * @param from the base snapshot of an increment; null for all data
     * @param offset where to start
     */
    void run(@Nullable String from, long offset) throws IOException {
        try {
            var pages = snapshot.extents(client, from, offset).iterator();
            while (pages.hasNext()) {
                Schemas.Extents page = pages.next();
                for (Schemas.Extent extent : page.extents()) {
                    request(page, extent);
                }
            }
            while (!ahead.isEmpty()) {
                take(ahead.remove());
            }
            sink.finish();
        } finally {
            threads.shutdownNow();
        }
    }

    private void request(Schemas.Extents page, Schemas.Extent extent) throws IOException {
        boolean isZero = extent.kind().equals("zero");
        long end = extent.offset() + extent.length();
        for (long at = extent.offset(); at < end; ) {
            long next = isZero ? end : Math.min(end, (at / PIECE_BYTES + 1) * PIECE_BYTES);
            Callable<Optional<Payload>> read =
                    isZero ? Optional::empty : read(page, at, (int) (next - at));
            ahead.add(new Piece(at, next - at, threads.submit(read)));
            if (ahead.size() >= PIECES) {
                take(ahead.remove());
            }
            at = next;
        }
    }

    private Callable<Optional<Payload>> read(Schemas.Extents page, long offset, int length) {
        List<String> readers = page.readerApis();
        Integer chunkBytes = page.chunkBytes();
        String reader =
                readers == null || chunkBytes == null
                        ? null
                        : readers.get((int) (offset / chunkBytes % readers.size()));
        return () ->
                client.read(
                        Api.readSnapshot(
                                snapshot.volume(), snapshot.name(), offset, length, export),
                        reader);
    }

    private void take(Piece piece) throws IOException {
        Payload data = Futures.await(piece.data()).orElse(null);
        if (data == null) {
            sink.zeros(piece.offset(), piece.length());
        } else if (data.length() != piece.length()) {
            throw CliException.failed(
                    "%s has %s bytes at %s, not %s; it must have changed; start over"
                            .formatted(snapshot, data.length(), piece.offset(), piece.length()));
        } else {
            give(piece.offset(), data);
        }
        progress.at(piece.offset() + piece.length(), data == null ? 0 : piece.length());
    }

    private void give(long offset, Payload data) throws IOException {
        for (ZeroRuns.Part part : ZeroRuns.split(offset, data, ZERO_BYTES_MIN)) {
            if (part.isZero()) {
                sink.zeros(part.offset(), part.data().length());
            } else {
                sink.data(part.offset(), part.data());
            }
        }
    }
}
