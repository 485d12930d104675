package io.ashlar.backup.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import io.ashlar.backup.store.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The plaintext of a record: its kind, its index and a zstd frame.
 *
 * @param encoded must not be modified
 */
public record Content(byte[] encoded) {
    /** What a record holds. The order is part of the format. */
    public enum Kind {
        SLICE,
        PAGE,
        MANIFEST
    }

    private static final int HEADER_BYTES = 13;
    private static final int ZSTD_LEVEL = 1;

    /**
     * @param index the number of the slice, the page or the run
     */
    public static Content of(Kind kind, long index, byte[] data, int offset, int length) {
        byte[] out = new byte[HEADER_BYTES + (int) Zstd.compressBound(length)];
        ByteBuffer.wrap(out).put((byte) kind.ordinal()).putLong(index).putInt(length);
        long bytes =
                Zstd.compressByteArray(
                        out,
                        HEADER_BYTES,
                        out.length - HEADER_BYTES,
                        data,
                        offset,
                        length,
                        ZSTD_LEVEL);
        return new Content(Arrays.copyOf(out, HEADER_BYTES + (int) bytes));
    }

    /** Throws a {@link StorageException} unless zstd's native library is usable. */
    public static void loadLibrary() {
        try {
            Native.load();
        } catch (LinkageError e) {
            throw StorageException.unavailable(
                    "cannot load zstd's native library: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
                    "set TMPDIR to a writable directory that is not mounted noexec");
        }
    }

    public static Content of(Kind kind, long index, byte[] data) {
        return of(kind, index, data, 0, data.length);
    }

    /**
     * Returns the data.
     *
     * @throws StorageException if this is not the expected record
     */
    public byte[] expand(Kind kind, long index) {
        byte[] data = new byte[length(kind, index)];
        expand(kind, index, data, 0, data.length);
        return data;
    }

    /** Like {@link #expand(Kind, long)}, into an array; the data must have this length. */
    public void expand(Kind kind, long index, byte[] data, int offset, int length) {
        try {
            if (length(kind, index) == length
                    && Zstd.decompressByteArray(
                                    data,
                                    offset,
                                    length,
                                    encoded,
                                    HEADER_BYTES,
                                    encoded.length - HEADER_BYTES)
                            == length) {
                return;
            }
        } catch (ZstdException _) { // Reported below.
        }
        throw StorageException.damaged(kind + " " + index, "it cannot be decompressed");
    }

    private int length(Kind kind, long index) {
        ByteBuffer header = ByteBuffer.wrap(encoded);
        if (encoded.length < HEADER_BYTES
                || header.get() != kind.ordinal()
                || header.getLong() != index) {
            throw StorageException.damaged(kind + " " + index, "another record is in its place");
        }
        return header.getInt();
    }
}
