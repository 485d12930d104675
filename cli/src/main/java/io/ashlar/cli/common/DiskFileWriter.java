package io.ashlar.cli.common;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.files.DirectIo;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Writes a disk's data into a file, in the background. Large writes use direct I/O where the file
 * system has it, which takes less CPU time and leaves the page cache to the machine's other work.
 * Not thread-safe.
 */
public final class DiskFileWriter implements Closeable {
    private static final int WRITES_MAX = 4;
    private static final int DIRECT_BYTES_MIN = 256 << 10;
    private static final long FSYNC_BYTES = 256L << 20;

    public interface Listener {
        /** The file is on stable storage up to this position. Calls are in order, on any thread. */
        void onFsynced(long position) throws IOException;
    }

    private final FileChannel buffered;
    private final FileChannel direct;
    private final Listener listener;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(WRITES_MAX + 1, Thread.ofPlatform().daemon().factory());
    private final Deque<Future<?>> writes = new ArrayDeque<>();

    /**
     * Given a heap buffer, the JDK allocates an aligned one for each direct write, and frees it
     * late.
     */
    @SuppressWarnings("ThreadLocalUsage") // the threads end with this writer
    private final ThreadLocal<ByteBuffer> buffers =
            ThreadLocal.withInitial(() ->
                    ByteBuffer.allocateDirect(Sizes.PAYLOAD_BYTES_MAX + Sizes.BLOCK_BYTES)
                            .alignedSlice(Sizes.BLOCK_BYTES));

    private long unsyncedBytes;
    private Future<?> lastFsync = CompletableFuture.completedFuture(null);

    /** Opens an existing file, and extends it to this size with a hole. */
    public DiskFileWriter(Path file, long bytes, Listener listener) throws IOException {
        this.listener = listener;
        this.buffered = FileChannel.open(file, StandardOpenOption.WRITE);
        if (buffered.size() < bytes) {
            buffered.write(ByteBuffer.allocate(1), bytes - 1);
        }
        this.direct = openDirect(file);
    }

    private FileChannel openDirect(Path file) {
        try {
            return Objects.requireNonNullElse(
                    DirectIo.open(file, StandardOpenOption.WRITE), buffered);
        } catch (IOException _) {
            return buffered; // a container may hide the file's mount
        }
    }

    /** Takes whole blocks, up to {@link Sizes#PAYLOAD_BYTES_MAX}, at ascending offsets. */
    public void write(long offset, Payload data) throws IOException {
        if (writes.size() == 2 * WRITES_MAX) {
            await(writes.remove());
        }
        FileChannel channel = data.length() >= DIRECT_BYTES_MIN ? direct : buffered;
        writes.add(
                threads.submit(() -> {
                    ByteBuffer rest =
                            buffers.get()
                                    .clear()
                                    .put(data.array(), data.offset(), data.length())
                                    .flip();
                    while (rest.hasRemaining()) {
                        channel.write(rest, offset + rest.position());
                    }
                    return null;
                }));
        unsyncedBytes += data.length();
        if (unsyncedBytes >= FSYNC_BYTES) {
            startFsync(offset + data.length());
        }
    }

    /**
     * Returns when all writes are on stable storage, and the listener has been told this position.
     */
    public void fsync(long position) throws IOException {
        startFsync(position);
        await(lastFsync);
    }

    /** Later writes do not wait for it, so that the source stays busy. */
    private void startFsync(long position) throws IOException {
        await(lastFsync);
        while (!writes.isEmpty()) {
            await(writes.remove());
        }
        unsyncedBytes = 0;
        lastFsync =
                threads.submit(() -> {
                    buffered.force(false);
                    listener.onFsynced(position);
                    return null;
                });
    }

    private static void await(Future<?> write) throws IOException {
        try {
            write.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public void close() throws IOException {
        try (buffered;
                direct) {
            threads.shutdownNow();
        }
    }
}
