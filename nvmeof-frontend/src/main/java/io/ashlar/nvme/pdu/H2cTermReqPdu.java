package io.ashlar.nvme.pdu;

import io.netty.buffer.ByteBuf;

/**
 * Host to Controller Terminate Connection Request, section 3.6.2.4. Its data is the header of the
 * offending PDU.
 *
 * @param status FES, as in {@link C2hTermReqPdu}
 * @param information FEI: where the error is
 */
public record H2cTermReqPdu(int status, long information) implements HostPdu {
    static final int TYPE = 0x02;
    static final int BYTES = 24;
    private static final int FES = 8;
    private static final int FEI = 10;

    static H2cTermReqPdu decode(ByteBuf header) {
        return new H2cTermReqPdu(header.getUnsignedShortLE(FES), header.getUnsignedIntLE(FEI));
    }
}
