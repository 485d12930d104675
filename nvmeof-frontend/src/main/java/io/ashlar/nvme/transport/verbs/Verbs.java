package io.ashlar.nvme.transport.verbs;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Calls into librdmacm and libibverbs. All arguments of the functions in use are integers or
 * pointers, passed in registers, so one signature serves them all. Thread-safe.
 */
@SuppressWarnings("restricted") // native access is this class's purpose
final class Verbs {
    private static final int ARGUMENTS_MAX = 5;
    private static final int F_SETFL = 4;
    private static final int O_NONBLOCK = 0x800;
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO =
            STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final MethodHandle WITH_ERRNO =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(
                                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                                    JAVA_LONG),
                            Linker.Option.captureCallState("errno"));
    private static final MethodHandle DIRECT =
            Linker.nativeLinker()
                    .downcallHandle(
                            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private record Outcome(long value, int errno) {}

    private final SymbolLookup symbols;

    private Verbs(SymbolLookup symbols) {
        this.symbols = symbols;
    }

    static Verbs load() throws IOException {
        try {
            return new Verbs(
                    SymbolLookup.libraryLookup("libibverbs.so.1", Arena.global())
                            .or(SymbolLookup.libraryLookup("librdmacm.so.1", Arena.global()))
                            .or(Linker.nativeLinker().defaultLookup()));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "libibverbs or librdmacm is missing; install the packages rdma-core, librdmacm1 and ibverbs-providers",
                    e);
        }
    }

    /** Calls a function that returns an object, or NULL and errno. */
    long create(String name, long... arguments) throws IOException {
        Outcome outcome = invoke(name, arguments);
        if (outcome.value == 0) {
            throw new IOException(name + ": " + text("strerror", outcome.errno));
        }
        return outcome.value;
    }

    /** Calls a function that returns 0, an error number, or -1 and errno. */
    void check(String name, long... arguments) throws IOException {
        Outcome outcome = invoke(name, arguments);
        int status = (int) outcome.value;
        if (status != 0) {
            throw new IOException(
                    name + ": " + text("strerror", status > 0 ? status : outcome.errno));
        }
    }

    /** Calls a function whose failure needs no explanation, or that returns nothing. */
    int call(String name, long... arguments) {
        return (int) invoke(name, arguments).value;
    }

    /** Calls a function that describes a code. */
    String text(String name, int code) {
        long address = invoke(name, code).value;
        return new String(bytesAt(address, call("strlen", address)), StandardCharsets.UTF_8);
    }

    void setNonBlocking(int descriptor) throws IOException {
        check("fcntl", descriptor, F_SETFL, O_NONBLOCK);
    }

    private Outcome invoke(String name, long... arguments) {
        long[] all = Arrays.copyOf(arguments, ARGUMENTS_MAX);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            long value =
                    (long)
                            WITH_ERRNO.invokeExact(
                                    function(name), state, all[0], all[1], all[2], all[3], all[4]);
            return new Outcome(value, state.get(JAVA_INT, ERRNO));
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + name, e);
        }
    }

    MemorySegment function(String name) {
        return symbols.findOrThrow(name);
    }

    /** Calls a function of the data path, without a lookup or an allocation. */
    static int direct(MemorySegment function, long first, long second, long third) {
        try {
            return (int) DIRECT.invokeExact(function, first, second, third);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + function, e);
        }
    }

    static long pointerAt(long address) {
        return MEMORY.get(JAVA_LONG, address);
    }

    static int intAt(long address) {
        return MEMORY.get(JAVA_INT, address);
    }

    static int byteAt(long address) {
        return Byte.toUnsignedInt(MEMORY.get(JAVA_BYTE, address));
    }

    static byte[] bytesAt(long address, int length) {
        return MEMORY.asSlice(address, length).toArray(JAVA_BYTE);
    }
}
