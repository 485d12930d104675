package io.ashlar.chunkstore.journal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Allocates, punches and finds the disk space of a file, with Linux's {@code fallocate(2)}, {@code
 * FIEMAP} and {@code SEEK_HOLE}, which Java does not have. On a file system without {@code
 * fallocate} nothing is done, and files grow as they are written.
 */
final class FileSpace implements AutoCloseable {
    private static final int KEEP_SIZE = 1;
    private static final int PUNCH_HOLE = 2;
    private static final int SEEK_HOLE = 4;

    /** The request, and the layouts of struct fiemap and fiemap_extent in linux/fiemap.h. */
    private static final long FIEMAP = 0xC020660BL;

    private static final int MAP_START_AT = 0;
    private static final int MAP_LENGTH_AT = 8;
    private static final int MAP_FOUND_AT = 20;
    private static final int MAP_CAPACITY_AT = 24;
    private static final int MAP_BYTES = 32;
    private static final int EXTENT_START_AT = 0;
    private static final int EXTENT_LENGTH_AT = 16;
    private static final int EXTENT_BYTES = 56;
    private static final int EXTENTS_PER_CALL = 32;

    private static final int NO_SPACE = 28;
    private static final int NO_QUOTA = 122;
    private static final int FILE_TOO_LARGE = 27;
    private static final int NOT_SUPPORTED = 95;
    private static final int NO_SUCH_CALL = 38;

    private static final MethodHandle FALLOCATE =
            Libc.function(
                    "fallocate",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG));
    private static final MethodHandle LSEEK =
            Libc.function(
                    "lseek",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT));
    private static final MethodHandle IOCTL =
            Libc.function(
                    "ioctl",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.ADDRESS),
                    Linker.Option.firstVariadicArg(2));

    private final Path path;
    private final int descriptor;

    FileSpace(Path path) throws IOException {
        this.path = path;
        this.descriptor = Libc.open(path, Libc.O_RDWR);
    }

    /**
     * Preallocates a range, extending the file if necessary. Returns false if there is no space.
     */
    boolean allocate(long at, long bytes) throws IOException {
        int error = call(0, at, bytes);
        return switch (error) {
            case 0, NOT_SUPPORTED, NO_SUCH_CALL -> true;
            case NO_SPACE, NO_QUOTA, FILE_TOO_LARGE -> false;
            default -> throw new IOException("fallocate failed for " + path + ": error " + error);
        };
    }

    /** Punches a hole; false if the file system has no space for the metadata of that. */
    boolean punchHole(long at, long bytes) throws IOException {
        int error = call(PUNCH_HOLE | KEEP_SIZE, at, bytes);
        return switch (error) {
            // Nothing is allocated beyond the largest file.
            case 0, NOT_SUPPORTED, NO_SUCH_CALL, FILE_TOO_LARGE -> true;
            case NO_SPACE, NO_QUOTA -> false;
            default ->
                    throw new IOException(
                            "punching a hole failed for " + path + ": error " + error);
        };
    }

    /**
     * Whether all of a range is known to have disk space. Without {@code FIEMAP}, space that was
     * allocated and never written counts as a hole.
     */
    boolean isAllocated(long at, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Libc.STATE);
            MemorySegment map =
                    arena.allocate(MAP_BYTES + EXTENTS_PER_CALL * EXTENT_BYTES, Long.BYTES);
            map.set(ValueLayout.JAVA_INT, MAP_CAPACITY_AT, EXTENTS_PER_CALL);
            long end = at + bytes;
            for (long from = at; from < end; ) {
                map.set(ValueLayout.JAVA_LONG, MAP_START_AT, from);
                map.set(ValueLayout.JAVA_LONG, MAP_LENGTH_AT, end - from);
                if ((int) IOCTL.invokeExact(state, descriptor, FIEMAP, map) != 0) {
                    return (long) LSEEK.invokeExact(state, descriptor, from, SEEK_HOLE) >= end;
                }
                long covered = endOfAdjacentExtents(map, from);
                if (covered == from) {
                    return false;
                }
                from = covered;
            }
            return true;
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    /** Returns the end of the contiguous extents that start at an offset. */
    private static long endOfAdjacentExtents(MemorySegment map, long from) {
        long end = from;
        for (int i = 0; i < map.get(ValueLayout.JAVA_INT, MAP_FOUND_AT); i++) {
            MemorySegment extent = map.asSlice(MAP_BYTES + (long) i * EXTENT_BYTES);
            long start = extent.get(ValueLayout.JAVA_LONG, EXTENT_START_AT);
            if (start > end) {
                break;
            }
            end = Math.max(end, start + extent.get(ValueLayout.JAVA_LONG, EXTENT_LENGTH_AT));
        }
        return end;
    }

    private int call(int mode, long at, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Libc.STATE);
            while ((int) FALLOCATE.invokeExact(state, descriptor, mode, at, bytes) != 0) {
                if (Libc.errno(state) != Libc.EINTR) {
                    return Libc.errno(state);
                }
            }
            return 0;
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    @Override
    public void close() throws IOException {
        Libc.close(descriptor, path);
    }
}
