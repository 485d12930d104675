package io.ashlar.chunkstore.journal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file's descriptors for io_uring.
 *
 * @param buffered reads through the page cache, without readahead: adjacent pages of the file
 *     rarely hold adjacent blocks, unless they are requested together
 * @param direct bypasses the page cache; the same as {@code buffered} if that is not supported
 */
record ReadDescriptors(int buffered, int direct) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReadDescriptors.class);

    private static final int POSIX_FADV_RANDOM = 1;

    private static final MethodHandle FADVISE =
            Libc.function(
                    "posix_fadvise",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

    /** cachestat(2), from Linux 6.5. */
    private static final long SYS_CACHESTAT = 451;

    private static final int CACHESTAT_FIELDS = 5;
    private static final MethodHandle SYSCALL =
            Libc.function(
                    "syscall",
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));

    static ReadDescriptors open(Path path, boolean supportsDirectIo) throws IOException {
        int buffered = Libc.open(path, Libc.O_RDONLY);
        try (Arena arena = Arena.ofConfined()) {
            int error =
                    (int)
                            FADVISE.invokeExact(
                                    arena.allocate(Libc.STATE),
                                    buffered,
                                    0L,
                                    0L,
                                    POSIX_FADV_RANDOM);
            if (error != 0) {
                LOG.debug("readahead stays on for {}: error {}", path, error);
            }
            int direct =
                    supportsDirectIo ? Libc.open(path, Libc.O_RDONLY | Libc.O_DIRECT) : buffered;
            return new ReadDescriptors(buffered, direct);
        } catch (Throwable e) {
            Libc.close(buffered, path);
            throw Libc.rethrown(e);
        }
    }

    /** Also returns true if the kernel does not report it. */
    boolean mayBeCached(long offset, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment range = arena.allocateFrom(JAVA_LONG, offset, bytes);
            MemorySegment counts = arena.allocate(JAVA_LONG, CACHESTAT_FIELDS);
            long result =
                    (long)
                            SYSCALL.invokeExact(
                                    arena.allocate(Libc.STATE),
                                    SYS_CACHESTAT,
                                    (long) buffered,
                                    range,
                                    counts,
                                    0L);
            // The first field counts the cached pages, which may be larger than ours.
            return result != 0 || counts.get(JAVA_LONG, 0) > 0;
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (direct != buffered) {
            Libc.close(direct, "a payload file");
        }
        Libc.close(buffered, "a payload file");
    }
}
