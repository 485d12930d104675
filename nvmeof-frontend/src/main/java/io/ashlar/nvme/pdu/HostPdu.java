package io.ashlar.nvme.pdu;

import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;

/** A PDU that a host sends. */
public sealed interface HostPdu permits IcReqPdu, H2cTermReqPdu, CapsuleCmdPdu, H2cDataPdu {
    /** Length of the header of a PDU of this type, in bytes; 0 if hosts send no such PDU. */
    static int headerBytes(int type) {
        return switch (type) {
            case IcReqPdu.TYPE -> IcReqPdu.BYTES;
            case H2cTermReqPdu.TYPE -> H2cTermReqPdu.BYTES;
            case CapsuleCmdPdu.TYPE -> CapsuleCmdPdu.BYTES;
            case H2cDataPdu.TYPE -> H2cDataPdu.BYTES;
            default -> 0;
        };
    }

    /**
     * @param header all of it, from index 0
     */
    static HostPdu decode(ByteBuf header) {
        int type = header.getUnsignedByte(Header.TYPE);
        return switch (type) {
            case IcReqPdu.TYPE -> IcReqPdu.decode(header);
            case H2cTermReqPdu.TYPE -> H2cTermReqPdu.decode(header);
            case CapsuleCmdPdu.TYPE -> CapsuleCmdPdu.decode(header);
            case H2cDataPdu.TYPE -> H2cDataPdu.decode(header);
            default -> throw new WireFormatException("PDU of type " + type);
        };
    }
}
