package io.ashlar.cli.image;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A regular file from its first byte. Its holes are found with lseek(2). Not thread-safe. */
public final class SparseFile extends SparseStream {
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int ENXIO = 6;

    @SuppressWarnings("restricted") // the JDK has no API for holes
    private static final MethodHandle LSEEK =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().findOrThrow("lseek"),
                            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT),
                            Linker.Option.captureCallState("errno"));

    private final Path file;
    private final FileChannel channel;
    private final OpenFiles open;
    private final int descriptor;
    private final MemorySegment errno = Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
    private long position;

    /** The start of the next hole. */
    private long dataEnd;

    /**
     * @param channel the caller closes it
     * @param open watches this file, and has a descriptor of it
     */
    public SparseFile(Path file, FileChannel channel, OpenFiles open) {
        this.file = file;
        this.channel = channel;
        this.open = open;
        this.descriptor = open.descriptor().orElseThrow();
    }

    /** Skips nothing if the file system does not report holes. */
    @Override
    public long skipZeros() throws IOException {
        if (position < dataEnd) {
            return 0;
        }
        long data = seek(position, SEEK_DATA);
        if (data == -ENXIO) {
            data = channel.size();
        } else if (data >= 0) {
            dataEnd = seek(data, SEEK_HOLE);
        }
        return skip((data - position) / Sizes.BLOCK_BYTES * Sizes.BLOCK_BYTES);
    }

    /** Returns an offset, or a negated errno. */
    private long seek(long offset, int whence) {
        try {
            long result = (long) LSEEK.invokeExact(errno, descriptor, offset, whence);
            return result >= 0 ? result : -errno.get(JAVA_INT, 0);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public long skip(long bytes) throws IOException {
        long skipped = Math.max(0, Math.min(bytes, channel.size() - position));
        position += skipped;
        return skipped;
    }

    /**
     * @throws DamagedImageException at the end of the file, if it was modified meanwhile
     */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = channel.read(ByteBuffer.wrap(target, offset, length), position);
        if (count < 0) {
            open.requireUnchanged(file);
        } else {
            position += count;
        }
        return count;
    }
}
