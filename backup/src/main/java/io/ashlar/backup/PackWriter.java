package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.common.Nonces;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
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

    /** The sizes of the packs that are closed. */
    Map<ObjectId, Integer> sizes() {
        return sizes;
    }

    long writtenBytes() {
        return writtenBytes;
    }
}
