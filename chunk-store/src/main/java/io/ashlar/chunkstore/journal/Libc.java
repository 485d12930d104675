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
import java.util.Arrays;

/** Calls into the C library. Each function takes a segment of {@link #STATE} first, for errno. */
@SuppressWarnings("restricted") // the C library is loaded anyway
final class Libc {
    static final MemoryLayout STATE = Linker.Option.captureStateLayout();

    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    static final int O_DIRECT = System.getProperty("os.arch").equals("aarch64") ? 0x10000 : 0x4000;
    private static final int O_CLOEXEC = 0x80000;

    static final int EINTR = 4;

    private static final VarHandle ERRNO =
            STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private static final MethodHandle OPEN =
            function(
                    "open",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle CLOSE =
            function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private Libc() {}

    static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker.Option[] all = Arrays.copyOf(options, options.length + 1);
        all[options.length] = Linker.Option.captureCallState("errno");
        SymbolLookup library = Linker.nativeLinker().defaultLookup();
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), type, all);
    }

    static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    /** Converts an exception from a method handle. */
    static IOException rethrown(Throwable e) {
        return switch (e) {
            case IOException known -> known;
            case RuntimeException known -> throw known;
            case Error known -> throw known;
            default -> new IOException(e);
        };
    }

    /** Returns the file descriptor. */
    static int open(Path path, int flags) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            MemorySegment name = arena.allocateFrom(path.toAbsolutePath().toString());
            int descriptor = (int) OPEN.invokeExact(state, name, flags | O_CLOEXEC);
            if (descriptor < 0) {
                throw new IOException(path + " cannot be opened: error " + errno(state));
            }
            return descriptor;
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }

    /**
     * @param name for the error message
     */
    static void close(int descriptor, Object name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            if ((int) CLOSE.invokeExact(state, descriptor) != 0) {
                throw new IOException(name + " cannot be closed: error " + errno(state));
            }
        } catch (Throwable e) {
            throw rethrown(e);
        }
    }
}
