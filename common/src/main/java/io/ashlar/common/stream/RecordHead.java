package io.ashlar.common.stream;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The header of each record in a stream, big-endian.
 *
 * <pre>
 *  0  magic            4   "ASHX"
 *  4  kind             1   1 header, 2 data, 3 zeros, 4 end
 *  5  zero             3
 *  8  offset           8   of the part of the volume, in bytes
 * 16  length           8   of that part
 * 24  body bytes       4
 * 28  body checksum    4   CRC-32C
 * 32  head checksum    4   CRC-32C of bytes 0 to 32
 * </pre>
 */
record RecordHead(int kind, long offset, long length, int bodyBytes, int bodyChecksum) {
    static final int BYTES = 36;
    static final int MAGIC = 0x41534858;

    static final int HEADER = 1;
    static final int DATA = 2;
    static final int ZEROS = 3;
    static final int END = 4;

    /** Maximum body size, including the overhead of encryption. */
    private static final int BODY_BYTES_MAX = Sizes.PAYLOAD_BYTES_MAX + RecordSeal.BYTES;

    private static final int PLACE = 4;
    private static final int PLACE_END = 24;
    private static final int CHECKSUM = 32;

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putInt(MAGIC).putInt(kind << 24).putLong(offset).putLong(length);
        out.putInt(bodyBytes).putInt(bodyChecksum);
        out.putInt(Crc32c.of(out.array(), 0, CHECKSUM));
        return out.array();
    }

    /**
     * The additional authenticated data of an encrypted body: kind, offset and length, as encoded.
     */
    byte[] place() {
        return Arrays.copyOfRange(encode(), PLACE, PLACE_END);
    }

    static RecordHead decode(byte[] head) {
        ByteBuffer in = ByteBuffer.wrap(head);
        if (in.getInt(CHECKSUM) != Crc32c.of(head, 0, CHECKSUM) || in.getInt() != MAGIC) {
            throw new WireFormatException("a record is damaged");
        }
        int kind = in.getInt();
        RecordHead result =
                new RecordHead(kind >>> 24, in.getLong(), in.getLong(), in.getInt(), in.getInt());
        if ((kind & 0xFF_FFFF) != 0 || result.bodyBytes < 0 || result.bodyBytes > BODY_BYTES_MAX) {
            throw new WireFormatException("a record is invalid: " + result);
        }
        return result;
    }
}
