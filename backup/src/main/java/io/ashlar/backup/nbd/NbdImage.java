package io.ashlar.backup.nbd;

import static io.ashlar.backup.nbd.NbdConnection.ALIGNMENT;

import io.ashlar.backup.Image;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/** A read-only NBD export, with a connection for each concurrent call. */
public final class NbdImage implements Image {
    private static final int STATUS_BYTES = 1 << 30;

    /** A raw file or a LUN can change under an open connection. A check reads about 3 MiB. */
    private static final long CHECK_INTERVAL_BYTES = 128 << 20;

    /**
     * Each placement group asks about the same holes, so their full size would count many times.
     */
    private static final long HOLE_BYTES_COUNTED_MAX = 1 << 20;

    private interface Call<T> {
        T on(NbdConnection connection) throws IOException;
    }

    private final NbdSource source;
    private final long bytes;
    private final Deque<NbdConnection> idle = new ConcurrentLinkedDeque<>();
    private final AtomicLong bytesSinceCheck = new AtomicLong();
    private volatile boolean isClosed;

    public NbdImage(NbdSource source) {
        this.source = source;
        this.bytes = source.bytes();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public byte[] read(long offset, int length) {
        long start = offset / ALIGNMENT * ALIGNMENT;
        long end = Math.min(bytes, Math.ceilDiv(offset + length, ALIGNMENT) * ALIGNMENT);
        byte[] data = call(connection -> read(connection, start, (int) (end - start)));
        int skipped = (int) (offset - start);
        return data.length == length ? data : Arrays.copyOfRange(data, skipped, skipped + length);
    }

    private byte[] read(NbdConnection connection, long offset, int length) throws IOException {
        byte[] data = connection.read(offset, length);
        checkIfDue(connection, length);
        return data;
    }

    private long zerosAt(NbdConnection connection, long offset) throws IOException {
        long zeros =
                connection
                        .extentAt(offset, (int) Math.min(STATUS_BYTES, bytes - offset))
                        .zeroBytes();
        checkIfDue(connection, Math.min(zeros, HOLE_BYTES_COUNTED_MAX));
        return zeros;
    }

    private void checkIfDue(NbdConnection connection, long bytesRead) throws IOException {
        if (bytesSinceCheck.addAndGet(bytesRead) >= CHECK_INTERVAL_BYTES) {
            source.check(connection);
            bytesSinceCheck.set(0);
        }
    }

    @Override
    public long skipZeros(long offset) {
        long start = offset / ALIGNMENT * ALIGNMENT;
        return Math.max(offset, start + call(connection -> zerosAt(connection, start)));
    }

    private <T> T call(Call<T> call) {
        NbdConnection connection = idle.poll();
        try {
            if (connection == null) {
                connection = source.connect();
            }
            T result = call.on(connection);
            idle.push(connection);
            if (isClosed) {
                closeIdle();
            }
            return result;
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException e) {
            if (connection != null) {
                connection.close();
            }
            closeIdle(); // they are broken too if the server has restarted
            throw NbdSource.failure(source.address(), e);
        }
    }

    private void closeIdle() {
        for (NbdConnection each = idle.poll(); each != null; each = idle.poll()) {
            each.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        closeIdle();
    }
}
