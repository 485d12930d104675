package io.ashlar.iscsi.pdu;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;

/** Writes whole PDUs: header, header digest, data, padding, data digest, RFC 7143 section 11.1. */
public final class PduEncoder {
    private static final byte[] PADDING = new byte[3];

    private boolean headerDigest;
    private boolean dataDigest;

    /** Sets the parameters for the following PDUs. */
    public void configure(boolean withHeaderDigest, boolean withDataDigest) {
        headerDigest = withHeaderDigest;
        dataDigest = withDataDigest;
    }

    /** Returns the maximum size of a PDU with this much data. */
    public static int bytesMax(int dataBytes) {
        return Bhs.BYTES + Bhs.padded(dataBytes) + 2 * PduDecoder.DIGEST_BYTES;
    }

    /** Writes at {@code writerIndex}; copies the data, which is the only copy on the way out. */
    public void encode(TargetPdu pdu, Payload data, ByteBuf out) {
        int start = out.writerIndex();
        pdu.encode(out);
        int length = data.length();
        out.setMedium(start + Bhs.DATA_SEGMENT_LENGTH, length);
        if (headerDigest) {
            out.writeIntLE(Crc32c.of(out.nioBuffer(start, Bhs.BYTES)));
        }
        if (length == 0) {
            return;
        }
        out.writeBytes(data.array(), data.offset(), length);
        int padding = Bhs.padded(length) - length;
        out.writeZero(padding);
        if (dataDigest) {
            // computed from the verified data, not the copy, so that the initiator detects a bad
            // copy
            out.writeIntLE(
                    Crc32c.combine(
                            data.knownCrc32c(0, length), Crc32c.of(PADDING, 0, padding), padding));
        }
    }
}
