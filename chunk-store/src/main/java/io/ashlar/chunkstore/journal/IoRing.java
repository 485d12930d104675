package io.ashlar.chunkstore.journal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/**
 * An io_uring instance for file reads and writes; see io_uring(7) and linux/io_uring.h. Only the
 * thread that created it may use it.
 */
@SuppressWarnings("restricted") // the rings are mapped memory
final class IoRing implements AutoCloseable {
    private static final long SYS_IO_URING_SETUP = 425;
    private static final long SYS_IO_URING_ENTER = 426;

    /** SINGLE_ISSUER and DEFER_TASKRUN, from Linux 6.1: completions do not interrupt the thread. */
    private static final int SETUP_DEFERRED = 1 << 12 | 1 << 13;

    /** SINGLE_MMAP, and RW_CUR_POS, which came in Linux 5.6 together with OP_READ. */
    private static final int FEATURES_NEEDED = 1 | 1 << 3;

    private static final long ENTER_GETEVENTS = 1;
    private static final byte OP_READ = 22;
    private static final byte OP_WRITE = 23;
    private static final long OFF_SQES = 0x10000000L;
    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_SHARED_POPULATE = 0x8001;

    private static final int EAGAIN = 11;
    private static final int EBUSY = 16;
    private static final int EINVAL = 22;

    // struct io_uring_params
    private static final int PARAMS_BYTES = 120;
    private static final int SQ_ENTRIES_AT = 0;
    private static final int CQ_ENTRIES_AT = 4;
    private static final int FLAGS_AT = 8;
    private static final int FEATURES_AT = 20;
    private static final int SQ_TAIL_AT = 44;
    private static final int SQ_ARRAY_AT = 64;
    private static final int CQ_HEAD_AT = 80;
    private static final int CQ_TAIL_AT = 84;
    private static final int CQES_AT = 100;

    // struct io_uring_sqe
    private static final int SQE_BYTES = 64;
    private static final int SQE_FD_AT = 4;
    private static final int SQE_OFFSET_AT = 8;
    private static final int SQE_ADDRESS_AT = 16;
    private static final int SQE_LENGTH_AT = 24;
    private static final int SQE_USER_DATA_AT = 32;

    // struct io_uring_cqe
    private static final int CQE_BYTES = 16;
    private static final int CQE_RESULT_AT = 8;

    private static final VarHandle INT = JAVA_INT.varHandle();

    private static final MethodHandle SYSCALL =
            Libc.function(
                    "syscall",
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                            JAVA_LONG, JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));
    private static final MethodHandle MMAP =
            Libc.function(
                    "mmap",
                    FunctionDescriptor.of(
                            ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    private static final MethodHandle MUNMAP =
            Libc.function("munmap", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG));

    interface Completions {
        /**
         * @param result the number of bytes transferred, or a negative errno
         */
        void onCompletion(int id, int result);
    }

    private final MemorySegment state = Arena.ofAuto().allocate(Libc.STATE);
    private final int descriptor;
    private MemorySegment rings = MemorySegment.NULL;
    private MemorySegment submissions = MemorySegment.NULL;

    private final int submissionMask;
    private final int completionMask;
    private final long submissionTailAt;
    private final long completionHeadAt;
    private final long completionTailAt;
    private final long completionsAt;

    private int submissionTail;
    private int completionHead;
    private int unsubmitted;

    /**
     * @param entries the most requests in flight; a power of two
     * @throws IOException if the kernel is too old, or io_uring is disabled or filtered
     */
    IoRing(int entries) throws IOException {
        MemorySegment params = Arena.ofAuto().allocate(PARAMS_BYTES, Long.BYTES);
        params.set(JAVA_INT, FLAGS_AT, SETUP_DEFERRED);
        long result = syscall(SYS_IO_URING_SETUP, entries, params.address(), 0, 0);
        if (result == -EINVAL) {
            params.fill((byte) 0);
            result = syscall(SYS_IO_URING_SETUP, entries, params.address(), 0, 0);
        }
        if (result < 0) {
            throw new IOException("io_uring_setup failed with error " + -result);
        }
        descriptor = (int) result;
        int submissionCount = params.get(JAVA_INT, SQ_ENTRIES_AT);
        int completionCount = params.get(JAVA_INT, CQ_ENTRIES_AT);
        submissionMask = submissionCount - 1;
        completionMask = completionCount - 1;
        submissionTailAt = params.get(JAVA_INT, SQ_TAIL_AT);
        completionHeadAt = params.get(JAVA_INT, CQ_HEAD_AT);
        completionTailAt = params.get(JAVA_INT, CQ_TAIL_AT);
        completionsAt = params.get(JAVA_INT, CQES_AT);
        long arrayAt = params.get(JAVA_INT, SQ_ARRAY_AT);
        try {
            if ((params.get(JAVA_INT, FEATURES_AT) & FEATURES_NEEDED) != FEATURES_NEEDED) {
                throw new IOException("io_uring needs Linux 5.6 or later");
            }
            long arrayEnd = arrayAt + (long) submissionCount * Integer.BYTES;
            rings = map(0, Math.max(arrayEnd, completionsAt + (long) completionCount * CQE_BYTES));
            submissions = map(OFF_SQES, (long) submissionCount * SQE_BYTES);
            submitAndWait(0, (_, _) -> {}); // a seccomp profile may allow only the setup

        } catch (IOException e) {
            close();
            throw e;
        }
        for (int i = 0; i < submissionCount; i++) {
            rings.set(JAVA_INT, arrayAt + (long) i * Integer.BYTES, i);
        }
    }

    /** Returns the result, or a negative errno. */
    private long syscall(long number, long a, long b, long c, long d) throws IOException {
        try {
            long result = (long) SYSCALL.invokeExact(state, number, a, b, c, d, 0L, 0L);
            return result < 0 ? -Libc.errno(state) : result;
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    private MemorySegment map(long offset, long bytes) throws IOException {
        try {
            MemorySegment mapped =
                    (MemorySegment)
                            MMAP.invokeExact(
                                    state,
                                    MemorySegment.NULL,
                                    bytes,
                                    PROT_READ_WRITE,
                                    MAP_SHARED_POPULATE,
                                    descriptor,
                                    offset);
            if (mapped.address() == -1) {
                throw new IOException("mapping an io_uring failed with error " + Libc.errno(state));
            }
            return mapped.reinterpret(bytes);
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    /** Queues a read. The memory must stay allocated until its completion is reported. */
    void addRead(int id, int file, long offset, long address, int bytes) {
        add(OP_READ, id, file, offset, address, bytes);
    }

    /** Like {@link #addRead}. */
    void addWrite(int id, int file, long offset, long address, int bytes) {
        add(OP_WRITE, id, file, offset, address, bytes);
    }

    private void add(byte operation, int id, int file, long offset, long address, int bytes) {
        long at = (long) (submissionTail++ & submissionMask) * SQE_BYTES;
        submissions.set(JAVA_BYTE, at, operation);
        submissions.set(JAVA_INT, at + SQE_FD_AT, file);
        submissions.set(JAVA_LONG, at + SQE_OFFSET_AT, offset);
        submissions.set(JAVA_LONG, at + SQE_ADDRESS_AT, address);
        submissions.set(JAVA_INT, at + SQE_LENGTH_AT, bytes);
        submissions.set(JAVA_LONG, at + SQE_USER_DATA_AT, id);
        unsubmitted++;
    }

    /**
     * Submits the queued requests, waits for {@code count} completions, and reports all available
     * ones.
     */
    void submitAndWait(int count, Completions completions) throws IOException {
        INT.setRelease(rings, submissionTailAt, submissionTail);
        long result = syscall(SYS_IO_URING_ENTER, descriptor, unsubmitted, count, ENTER_GETEVENTS);
        if (result >= 0) {
            unsubmitted -= (int) result;
        } else if (result != -Libc.EINTR && result != -EAGAIN && result != -EBUSY) {
            throw new IOException("io_uring_enter failed with error " + -result);
        }
        int tail = (int) INT.getAcquire(rings, completionTailAt);
        while (completionHead != tail) {
            long at = completionsAt + (long) (completionHead++ & completionMask) * CQE_BYTES;
            int id = (int) rings.get(JAVA_LONG, at);
            int read = rings.get(JAVA_INT, at + CQE_RESULT_AT);
            INT.setRelease(rings, completionHeadAt, completionHead);
            completions.onCompletion(id, read);
        }
    }

    @Override
    public void close() throws IOException {
        unmap(rings);
        unmap(submissions);
        rings = MemorySegment.NULL;
        submissions = MemorySegment.NULL;
        Libc.close(descriptor, "an io_uring");
    }

    private void unmap(MemorySegment mapped) throws IOException {
        try {
            if (mapped.byteSize() > 0
                    && (int) MUNMAP.invokeExact(state, mapped, mapped.byteSize()) != 0) {
                throw new IOException("munmap failed with error " + Libc.errno(state));
            }
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }
}
