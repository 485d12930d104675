package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.crypt.Nonces;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Appends records to packs, and uploads full packs in the background. Not thread-safe. */
final class PackWriter {
    private static final int UPLOADS_MAX = 2;
    private static final int FIRST_BUFFER_BYTES = 1 << 20;

    private record OpenPack(ObjectId id, ObjectCipher cipher) {}

    private final Series series;
    private final ExecutorService executor;
    private final int packBytes;
    private final long run;
    private final Map<ObjectId, Integer> sizes = new HashMap<>();

    /** Each returns its buffer, for reuse. */
    private final Deque<Future<byte[]>> uploads = new ArrayDeque<>();

    /** The packs that no manifest or checkpoint can name yet. */
    private final List<ObjectId> unnamed = new ArrayList<>();

    private long serial;
    private @Nullable OpenPack open;
    private byte[] buffer = new byte[0];
    private int position;
    private long writtenBytes;

    PackWriter(Series series, long run, Nonces random, ExecutorService executor, int packBytes) {
        this.series = series;
        this.run = run;
        this.serial = ByteBuffer.wrap(random.next(Long.BYTES)).getLong();
        this.executor = executor;
        this.packBytes = packBytes;
    }

    ObjectId nextId() {
        return new ObjectId(run, serial++);
    }

    Location add(Content content) {
        int length = content.encoded().length + ObjectCipher.OVERHEAD_BYTES;
        if (position + length > packBytes) {
            upload();
        }
        if (position + length > buffer.length) {
            int bytes =
                    position + length <= FIRST_BUFFER_BYTES
                            ? FIRST_BUFFER_BYTES
                            : Math.max(packBytes, length);
            buffer = Arrays.copyOf(buffer, bytes);
        }
        OpenPack pack = open;
        if (pack == null) {
            ObjectId id = nextId();
            pack = new OpenPack(id, series.cipher(id));
            open = pack;
        }
        Location location =
                new Location(pack.id(), position, pack.cipher().seal(content, buffer, position));
        position += length;
        writtenBytes += length;
        return location;
    }

    private void upload() {
        OpenPack pack = open;
        if (pack == null) {
            return;
        }
        byte[] full = buffer;
        int length = position;
        buffer = uploads.size() < UPLOADS_MAX ? new byte[0] : Futures.await(uploads.remove());
        uploads.add(
                executor.submit(() -> {
                    series.store().put(series.name(Series.PACKS, pack.id()), full, length);
                    return full;
                }));
        sizes.put(pack.id(), length);
        unnamed.add(pack.id());
        open = null;
        position = 0;
    }

    /** Returns when every record is stored. */
    void flush() {
        upload();
        while (!uploads.isEmpty()) {
            buffer = Futures.await(uploads.remove());
        }
    }

    /** Call before a manifest or checkpoint is uploaded. */
    void onNamed() {
        unnamed.clear();
    }

    /** Ends a failed attempt. What it cannot delete is left for pruning. */
    void discardUnnamed() {
        for (Future<byte[]> upload : uploads) {
            try {
                Futures.await(upload);
            } catch (StorageException _) {
                // The attempt reports its first failure.
            }
        }
        try {
            unnamed.forEach(pack -> series.store().delete(series.name(Series.PACKS, pack)));
        } catch (StorageException _) {
            // The store is unreachable, or the credentials may not delete.
        }
    }

    /** The sizes of the packs that are closed. */
    Map<ObjectId, Integer> sizes() {
        return sizes;
    }

    long writtenBytes() {
        return writtenBytes;
    }
}
