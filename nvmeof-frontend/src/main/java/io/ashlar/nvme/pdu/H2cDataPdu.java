package io.ashlar.nvme.pdu;

import io.netty.buffer.ByteBuf;

/**
 * Host to Controller Data Transfer, section 3.6.2.8: the data that an {@link R2tPdu} requested.
 *
 * @param commandId the command that the data is of
 * @param transferTag the tag of the request
 * @param offset where in the command's data this begins, in bytes
 * @param length the declared data length, in bytes
 * @param last whether it is the last PDU for the request
 */
public record H2cDataPdu(int commandId, int transferTag, long offset, long length, boolean last)
        implements HostPdu {
    static final int TYPE = 0x06;
    static final int BYTES = 24;
    private static final int CCCID = 8;
    private static final int TTAG = 10;
    public static final int DATAO = 12;
    public static final int DATAL = 16;

    static H2cDataPdu decode(ByteBuf header) {
        return new H2cDataPdu(
                header.getUnsignedShortLE(CCCID),
                header.getUnsignedShortLE(TTAG),
                header.getUnsignedIntLE(DATAO),
                header.getUnsignedIntLE(DATAL),
                (header.getUnsignedByte(Header.FLAGS) & Header.LAST) != 0);
    }
}
