package io.ashlar.nvme.pdu;

import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.netty.buffer.ByteBuf;

/** Encodes PDUs with the negotiated digests and data alignment. */
public final class PduEncoder {
    private static final int DIGEST_BYTES = 4;
    private static final int HEADER_BYTES_MAX = 128;
    private static final int ALIGNMENT_BYTES_MAX = 4 * (IcReqPdu.HOST_ALIGNMENT_MAX + 1);

    private boolean headerDigest;
    private boolean dataDigest;
    private int alignmentBytes = 4;

    /**
     * Sets the digests and the alignment from the next PDU on.
     *
     * @param hostAlignment as in {@link IcReqPdu}
     */
    public void configure(boolean withHeaderDigest, boolean withDataDigest, int hostAlignment) {
        headerDigest = withHeaderDigest;
        dataDigest = withDataDigest;
        alignmentBytes = 4 * (hostAlignment + 1);
    }

    /** Upper bound on the encoded size of a PDU with this much data. */
    public static int bytesMax(int dataBytes) {
        return HEADER_BYTES_MAX + ALIGNMENT_BYTES_MAX + 2 * DIGEST_BYTES + dataBytes;
    }

    /** Writes at {@code writerIndex}; reserved fields are zero. */
    public void encode(ControllerPdu pdu, Payload data, ByteBuf out) {
        boolean hasHeaderDigest = headerDigest && !pdu.isPlain();
        boolean hasDataDigest = dataDigest && !pdu.isPlain() && data.length() > 0;
        int start = out.writerIndex();
        int headerBytes = pdu.headerBytes();
        int afterHeader = headerBytes + (hasHeaderDigest ? DIGEST_BYTES : 0);
        int dataOffset = data.length() == 0 || pdu.isPlain() ? afterHeader : aligned(afterHeader);
        int length = dataOffset + data.length() + (hasDataDigest ? DIGEST_BYTES : 0);
        out.writeZero(dataOffset);
        out.setByte(start + Header.TYPE, pdu.type());
        out.setByte(
                start + Header.FLAGS,
                pdu.flags()
                        | (hasHeaderDigest ? Header.HDGST : 0)
                        | (hasDataDigest ? Header.DDGST : 0));
        out.setByte(start + Header.HLEN, headerBytes);
        out.setByte(start + Header.PDO, data.length() == 0 || pdu.isPlain() ? 0 : dataOffset);
        out.setIntLE(start + Header.PLEN, length);
        pdu.encode(out, start);
        if (hasHeaderDigest) {
            out.setIntLE(start + headerBytes, Crc32c.of(out.nioBuffer(start, headerBytes)));
        }
        out.writeBytes(data.array(), data.offset(), data.length());
        if (hasDataDigest) {
            out.writeIntLE(data.knownCrc32c(0, data.length()));
        }
    }

    private int aligned(int bytes) {
        return (bytes + alignmentBytes - 1) / alignmentBytes * alignmentBytes;
    }
}
