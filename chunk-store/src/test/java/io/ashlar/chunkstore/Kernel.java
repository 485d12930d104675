package io.ashlar.chunkstore;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * What a kernel may refuse. A seccomp filter makes it so for one new thread and the threads that
 * this one starts, as a container runtime does for a process.
 */
public enum Kernel {
    ALLOWS_ALL,
    REFUSES_IO_URING,
    REFUSES_SUBMISSIONS,
    REFUSES_DIRECT_IO;

    private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");
    private static final int SYS_OPENAT = IS_ARM ? 56 : 257;
    private static final int SYS_IO_URING_SETUP = 425;
    private static final int SYS_IO_URING_ENTER = 426;
    private static final int O_DIRECT = IS_ARM ? 0x10000 : 0x4000;
    private static final int PR_SET_SECCOMP = 22;
    private static final int PR_SET_NO_NEW_PRIVS = 38;
    private static final long SECCOMP_MODE_FILTER = 2;

    // Classic BPF, on struct seccomp_data.
    private static final int LOAD = 0x20;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int JUMP_IF_SET = 0x45;
    private static final int RETURN = 0x06;
    private static final int NUMBER_AT = 0;
    private static final int THIRD_ARGUMENT_AT = 32;
    private static final int ALLOW = 0x7FFF_0000;
    private static final int EPERM = 0x5_0000 | 1;
    private static final int EINVAL = 0x5_0000 | 22;

    /** Runs a task on such a kernel, and waits for it. */
    public <T> T call(Callable<T> task) {
        FutureTask<T> restricted =
                new FutureTask<>(() -> {
                    install(filter());
                    return task.call();
                });
        Thread.ofPlatform().start(restricted);
        try {
            return restricted.get();
        } catch (ExecutionException | InterruptedException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError(e);
        }
    }

    private long[] filter() {
        return switch (this) {
            case ALLOWS_ALL -> new long[] {instruction(RETURN, 0, ALLOW)};
            case REFUSES_IO_URING -> refusing(SYS_IO_URING_SETUP);
            case REFUSES_SUBMISSIONS -> refusing(SYS_IO_URING_ENTER);
            case REFUSES_DIRECT_IO ->
                    new long[] {
                        instruction(LOAD, 0, NUMBER_AT),
                        instruction(JUMP_IF_EQUAL, 3, SYS_OPENAT),
                        instruction(LOAD, 0, THIRD_ARGUMENT_AT),
                        instruction(JUMP_IF_SET, 1, O_DIRECT),
                        instruction(RETURN, 0, EINVAL),
                        instruction(RETURN, 0, ALLOW)
                    };
        };
    }

    private static long[] refusing(int systemCall) {
        return new long[] {
            instruction(LOAD, 0, NUMBER_AT),
            instruction(JUMP_IF_EQUAL, 1, systemCall),
            instruction(RETURN, 0, EPERM),
            instruction(RETURN, 0, ALLOW)
        };
    }

    /** A little-endian struct sock_filter. */
    private static long instruction(int code, int skippedIfFalse, long operand) {
        return code | (long) skippedIfFalse << 24 | operand << 32;
    }

    @SuppressWarnings("restricted") // Java has no prctl
    private static void install(long[] filter) {
        Linker linker = Linker.nativeLinker();
        MethodHandle prctl =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("prctl"),
                        FunctionDescriptor.of(
                                JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment program = arena.allocate(2 * Long.BYTES, Long.BYTES);
            program.set(JAVA_SHORT, 0, (short) filter.length);
            program.set(ADDRESS, Long.BYTES, arena.allocateFrom(JAVA_LONG, filter));
            assertThat((int) prctl.invokeExact(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L)).isZero();
            long address = program.address();
            int result =
                    (int) prctl.invokeExact(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, address, 0L, 0L);
            assertThat(result).isZero();
        } catch (Throwable e) {
            throw new AssertionError("cannot install a seccomp filter", e);
        }
    }
}
