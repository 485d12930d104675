package io.ashlar.benchmarks.ladder;

import static io.ashlar.common.Sizes.BLOCK_BYTES;

import io.ashlar.common.Check;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * The floor's store: a ring file, with one direct write and one fdatasync per batch. Its index is
 * in memory only, and a block can be read until the ring wraps over it.
 */
final class RingReplica implements Replica {
    /** More than the load generators' largest queue depth. */
    private static final int BATCH_BLOCKS = 512;

    private static final int READERS = 16;

    private final Executor loop;
    private final Executor writer =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().name("ring").factory());
    private final Executor readers = Executors.newFixedThreadPool(READERS);
    private final FileChannel file;
    private final long[] positions;
    private final long ringBytes;

    private Batch open = new Batch();
    private Batch submitted = new Batch();
    private long position;

    private static final class Batch {
        final ByteBuffer data = aligned(BATCH_BLOCKS * BLOCK_BYTES);
        final List<Runnable> callbacks = new ArrayList<>();
    }

    RingReplica(Path path, int blocks, Executor loop) throws IOException {
        this.loop = loop;
        this.positions = new long[blocks];
        this.ringBytes = (long) blocks * BLOCK_BYTES;
        this.file =
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        direct());
        // An fdatasync of blocks that were never written would also have to store metadata.
        for (long at = 0; at < ringBytes + open.data.capacity(); at += open.data.capacity()) {
            store(open.data.duplicate(), at);
        }
    }

    /** By reflection, because the compiler warns about the class. */
    private static OpenOption direct() {
        try {
            return (OpenOption)
                    Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .getField("DIRECT")
                            .get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ByteBuffer aligned(int bytes) {
        return Arena.ofAuto().allocate(bytes, BLOCK_BYTES).asByteBuffer();
    }

    @Override
    public void write(int group, int block, ByteBuf data, int checksum, Runnable done) {
        if (open.callbacks.isEmpty()) {
            loop.execute(this::submit);
        }
        positions[block] = position + open.data.position();
        open.data.put(data.internalNioBuffer(data.readerIndex(), BLOCK_BYTES));
        open.callbacks.add(done);
    }

    private void submit() {
        if (open.callbacks.isEmpty() || !submitted.callbacks.isEmpty()) {
            return;
        }
        Batch batch = open;
        open = submitted;
        submitted = batch;
        long at = position;
        position += batch.data.position();
        if (position > ringBytes) {
            position = 0;
        }
        writer.execute(() -> {
            store(batch.data.flip(), at);
            loop.execute(this::onStored);
        });
    }

    private void store(ByteBuffer data, long at) {
        try {
            file.write(data, at);
            Check.invariant(!data.hasRemaining(), "short write");
            file.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void onStored() {
        submitted.callbacks.forEach(Runnable::run);
        submitted.callbacks.clear();
        submitted.data.clear();
        submit();
    }

    @Override
    public void read(int group, int block, Consumer<byte[]> done) {
        long at = positions[block];
        readers.execute(() -> {
            byte[] data = new byte[BLOCK_BYTES];
            try {
                file.read(ByteBuffer.wrap(data), at);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            loop.execute(() -> done.accept(data));
        });
    }
}
