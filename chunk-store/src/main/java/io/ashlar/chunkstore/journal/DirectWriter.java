package io.ashlar.chunkstore.journal;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes many extents of a file with one system call, through io_uring and with direct I/O. Where
 * either is refused, it leaves the writes to its caller. Only one thread may write.
 *
 * <p>A killed process can exit while such writes are in flight, and they must not land after its
 * successor has recovered the file. So the descriptor holds a {@code flock}, which the kernel
 * releases only when the last request has completed, and the constructor waits for that lock.
 */
final class DirectWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWriter.class);

    private static final int IN_FLIGHT_MAX = 256;
    private static final int LOCK_EX = 2;
    private static final int EIO = 5;
    private static final int EINVAL = 22;
    private static final int EOPNOTSUPP = 95;
    private static final MethodHandle FLOCK =
            Libc.function("flock", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));

    private final Path path;
    private final int descriptor;
    private final int[] results = new int[IN_FLIGHT_MAX];
    private final IoRing.Completions completions = this::onCompletion;
    private @Nullable IoRing ring;
    private int inFlight;
    private boolean isRefused;

    /** Blocks until no write of an earlier process is in flight. */
    DirectWriter(Path path, boolean supportsDirectIo) throws IOException {
        this.path = path;
        this.descriptor = Libc.open(path, Libc.O_RDWR | (supportsDirectIo ? Libc.O_DIRECT : 0));
        int error = lock();
        if (error != 0) {
            refuse("flock failed with error " + error);
        } else if (!supportsDirectIo) {
            refuse("the file system has no direct I/O");
        }
    }

    private int lock() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Libc.STATE);
            while ((int) FLOCK.invokeExact(state, descriptor, LOCK_EX) != 0) {
                if (Libc.errno(state) != Libc.EINTR) {
                    return Libc.errno(state);
                }
            }
            return 0;
        } catch (Throwable e) {
            throw Libc.rethrown(e);
        }
    }

    private void refuse(@Nullable String reason) {
        if (!isRefused) {
            LOG.info("{} is written without io_uring: {}", path, reason);
        }
        isRefused = true;
    }

    /**
     * Returns the writes that did not complete in full. The caller repeats them with {@code
     * pwrite}, which reports the reason.
     *
     * @throws IOException on a disk error, or if writes may still be in flight
     */
    List<PageWrite> write(List<PageWrite> writes) throws IOException {
        IoRing current = ring();
        if (current == null) {
            return writes;
        }
        List<PageWrite> incomplete = new ArrayList<>(0);
        for (int from = 0; from < writes.size(); from += IN_FLIGHT_MAX) {
            int to = Math.min(from + IN_FLIGHT_MAX, writes.size());
            submit(current, writes.subList(from, to), incomplete);
        }
        return incomplete;
    }

    /** The ring belongs to the thread that creates it, so the first write does. */
    private @Nullable IoRing ring() {
        if (ring == null && !isRefused) {
            try {
                ring = new IoRing(IN_FLIGHT_MAX);
            } catch (IOException e) {
                refuse(e.getMessage());
            }
        }
        return isRefused ? null : ring;
    }

    private void submit(IoRing current, List<PageWrite> writes, List<PageWrite> incomplete)
            throws IOException {
        for (PageWrite write : writes) {
            current.addWrite(
                    inFlight++,
                    descriptor,
                    write.page() * PageFile.PAGE_BYTES,
                    MemorySegment.ofBuffer(write.data()).address(),
                    write.data().remaining());
        }
        while (inFlight > 0) {
            current.submitAndWait(inFlight, completions);
        }
        for (int i = 0; i < writes.size(); i++) {
            if (results[i] == -EIO) {
                throw new IOException("Input/output error");
            }
            if (results[i] == -EINVAL || results[i] == -EOPNOTSUPP) {
                refuse("a direct write failed with error " + -results[i]);
            }
            if (results[i] != writes.get(i).data().remaining()) {
                incomplete.add(writes.get(i));
            }
        }
    }

    private void onCompletion(int id, int result) {
        results[id] = result;
        inFlight--;
    }

    /** Any thread, once the writing one has stopped. */
    @Override
    public void close() throws IOException {
        try {
            if (ring != null) {
                ring.close();
            }
        } finally {
            Libc.close(descriptor, path);
        }
    }
}
