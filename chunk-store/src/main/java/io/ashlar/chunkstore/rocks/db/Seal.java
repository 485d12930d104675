package io.ashlar.chunkstore.rocks.db;

import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The envelope of small records: a version, the contents, and a CRC-32C of the key and both, which
 * detects a corrupt or misplaced record.
 */
public final class Seal {
    public static final byte VERSION = 1;
    public static final int CRC_BYTES = 4;

    private Seal() {}

    /** Wraps contents as the value for a key. */
    public static byte[] close(byte[] key, byte[] contents) {
        byte[] value = new byte[1 + contents.length + CRC_BYTES];
        value[0] = VERSION;
        System.arraycopy(contents, 0, value, 1, contents.length);
        close(key, ByteBuffer.wrap(value).position(value.length - CRC_BYTES));
        return value;
    }

    /** Appends the checksum to a heap buffer that has the version and the contents. */
    public static void close(byte[] key, ByteBuffer value) {
        value.putInt(crc(key, value.array(), value.position()));
    }

    /**
     * Verifies a value, and returns its contents.
     *
     * @throws WireFormatException if {@link #close} did not produce it for this key
     */
    public static byte[] open(String what, byte[] key, byte[] value) {
        check(what, key, value, VERSION);
        return Arrays.copyOfRange(value, 1, value.length - CRC_BYTES);
    }

    /**
     * Verifies a value's checksum and version.
     *
     * @param newest the newest supported version
     */
    public static void check(String what, byte[] key, byte[] value, byte newest) {
        int body = value.length - CRC_BYTES;
        if (body < 1) {
            throw new WireFormatException(what + " of " + value.length + " bytes");
        }
        if (ByteBuffer.wrap(value).getInt(body) != crc(key, value, body)) {
            throw new WireFormatException(what + " does not match its checksum");
        }
        if (value[0] < VERSION || value[0] > newest) {
            throw new WireFormatException(
                    what + " of version " + value[0] + ", this software knows " + newest);
        }
    }

    private static int crc(byte[] key, byte[] value, int valueBytes) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        crc.update(value, 0, valueBytes);
        return (int) crc.getValue();
    }
}
