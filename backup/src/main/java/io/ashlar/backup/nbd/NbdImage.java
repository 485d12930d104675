package io.ashlar.backup.nbd;

import io.ashlar.backup.Image;
import io.ashlar.backup.store.StorageException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** A read-only NBD export, with a connection for each concurrent call. */
public final class NbdImage implements Image {
    /** Requests are aligned to this, which satisfies any server's minimum block size. */
    private static final int ALIGNMENT = 64 << 10;

    private static final int STATUS_BYTES = 1 << 30;

    private interface Call<T> {
        T on(NbdConnection connection) throws IOException;
    }

    private final NbdAddress address;
    private final long bytes;
    private final Deque<NbdConnection> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    /**
     * @param bytes from {@link #probe}; an export of another size is refused
     */
    public NbdImage(NbdAddress address, long bytes) {
        this.address = address;
        this.bytes = bytes;
    }

    /** Checks that an export is read-only and accepts several clients, and returns its size. */
    public static long probe(NbdAddress address) {
        try (NbdConnection first = new NbdConnection(address)) {
            if (!first.isReadOnly()) {
                throw StorageException.invalid(
                        address + " is writable, so it could change during the import",
                        "serve it with --read-only");
            }
            try (NbdConnection second = new NbdConnection(address)) {
                return second.bytes();
            } catch (IOException _) {
                throw StorageException.invalid(
                        address + " accepts only one connection",
                        "serve it with --persistent --shared 0");
            }
        } catch (IOException e) {
            throw failure(address, e);
        }
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public byte[] read(long offset, int length) {
        long start = offset / ALIGNMENT * ALIGNMENT;
        long end = Math.min(bytes, Math.ceilDiv(offset + length, ALIGNMENT) * ALIGNMENT);
        byte[] data = call(connection -> connection.read(start, (int) (end - start)));
        int skipped = (int) (offset - start);
        return data.length == length ? data : Arrays.copyOfRange(data, skipped, skipped + length);
    }

    @Override
    public long skipZeros(long offset) {
        long start = offset / ALIGNMENT * ALIGNMENT;
        long zeros =
                call(connection ->
                        connection.zeros(start, (int) Math.min(STATUS_BYTES, bytes - start)));
        return Math.max(offset, start + zeros);
    }

    private <T> T call(Call<T> call) {
        NbdConnection connection = idle.poll();
        try {
            if (connection == null) {
                connection = new NbdConnection(address);
            }
            if (connection.bytes() != bytes || !connection.isReadOnly()) {
                throw new IOException(
                        "the export is writable or has another size than at the start");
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
            throw failure(address, e);
        }
    }

    private static StorageException failure(NbdAddress address, Exception e) {
        String reason =
                e instanceof IOException io && io.getMessage() != null
                        ? io.getMessage()
                        : e.getClass().getSimpleName();
        return StorageException.unavailable(
                "cannot read " + address + ": " + reason,
                "serve the same image there with 'qemu-nbd --read-only --persistent --shared 0'");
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
