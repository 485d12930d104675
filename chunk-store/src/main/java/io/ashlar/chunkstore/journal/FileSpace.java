package io.ashlar.chunkstore.journal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;

/**
 * Allocates, punches and finds the disk space of a file, with Linux's {@code fallocate(2)} and
 * {@code SEEK_HOLE}, which Java does not have. On a file system without {@code fallocate} nothing
 * is done, and files grow as they are written.
 */
@SuppressWarnings("restricted") // calls into the C library, which is loaded anyway
final class FileSpace implements AutoCloseable {
    private static final int READ_AND_WRITE = 2;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int KEEP_SIZE = 1;
    private static final int PUNCH_HOLE = 2;
    private static final int SEEK_HOLE = 4;

    private static final int NO_SPACE = 28;
    private static final int NO_QUOTA = 122;
    private static final int FILE_TOO_LARGE = 27;
    private static final int NOT_SUPPORTED = 95;
    private static final int NO_SUCH_CALL = 38;
    private static final int INTERRUPTED = 4;
    private static final int BEYOND_END = 6;
    private static final int INVALID_ARGUMENT = 22;

    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO =
            STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private static final MethodHandle OPEN =
            function(
                    "open",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle FALLOCATE =
            function(
                    "fallocate",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG));
    private static final MethodHandle LSEEK =
            function(
                    "lseek",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT));
    private static final MethodHandle CLOSE =
            function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private final Path path;
    private final int descriptor;

    FileSpace(Path path) throws IOException {
        this.path = path;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            MemorySegment name = arena.allocateFrom(path.toAbsolutePath().toString());
            descriptor = (int) OPEN.invokeExact(state, name, READ_AND_WRITE | CLOSE_ON_EXEC);
            if (descriptor < 0) {
                throw new IOException(path + " cannot be opened: error " + errno(state));
            }
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }

    private static MethodHandle function(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker.Option[] all = java.util.Arrays.copyOf(options, options.length + 1);
        all[options.length] = Linker.Option.captureCallState("errno");
        SymbolLookup library = Linker.nativeLinker().defaultLookup();
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), type, all);
    }

    private static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    private static IOException rethrown(Throwable e) throws IOException {
        return switch (e) {
            case IOException known -> known;
            case RuntimeException known -> throw known;
            case Error known -> throw known;
            default -> new IOException(e);
        };
    }

    /** Takes room for a part of the file, which grows if it has to; false if there is none. */
    boolean take(long at, long bytes) throws IOException {
        int error = call(0, at, bytes);
        return switch (error) {
            case 0, NOT_SUPPORTED, NO_SUCH_CALL -> true;
            case NO_SPACE, NO_QUOTA, FILE_TOO_LARGE -> false;
            default ->
                    throw new IOException(
                            "no room could be taken for " + path + ": error " + error);
        };
    }

    /** Punches a hole; false if the file system has no space for the metadata of that. */
    boolean give(long at, long bytes) throws IOException {
        int error = call(PUNCH_HOLE | KEEP_SIZE, at, bytes);
        return switch (error) {
            // Nothing is allocated beyond the largest file.
            case 0, NOT_SUPPORTED, NO_SUCH_CALL, FILE_TOO_LARGE -> true;
            case NO_SPACE, NO_QUOTA -> false;
            default ->
                    throw new IOException(
                            "no room could be given back by " + path + ": error " + error);
        };
    }

    /** The offset of the first hole from an offset on; that offset itself if it is not known. */
    long nextHole(long at) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            long hole = (long) LSEEK.invokeExact(state, descriptor, at, SEEK_HOLE);
            if (hole < 0 && errno(state) != BEYOND_END && errno(state) != INVALID_ARGUMENT) {
                throw new IOException("cannot find holes in " + path + ": error " + errno(state));
            }
            return Math.max(at, hole);
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }

    private int call(int mode, long at, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            while ((int) FALLOCATE.invokeExact(state, descriptor, mode, at, bytes) != 0) {
                if (errno(state) != INTERRUPTED) {
                    return errno(state);
                }
            }
            return 0;
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }

    @Override
    public void close() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            int result = (int) CLOSE.invokeExact(state, descriptor);
            if (result != 0) {
                throw new IOException(path + " cannot be closed: error " + errno(state));
            }
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }
}
