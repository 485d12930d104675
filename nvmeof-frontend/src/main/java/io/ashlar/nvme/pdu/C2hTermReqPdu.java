package io.ashlar.nvme.pdu;

import io.netty.buffer.ByteBuf;

/**
 * Controller to Host Terminate Connection Request, section 3.6.2.5. Its data is the header of the
 * PDU in error.
 *
 * @param status what is wrong
 * @param information FEI: for a wrong field its offset in the header, else 0
 */
public record C2hTermReqPdu(FatalError status, int information) implements ControllerPdu {
    private static final int FES = 8;
    private static final int FEI = 10;

    /** Maximum bytes of the offending PDU that are echoed. */
    static final int DATA_BYTES_MAX = 128;

    @Override
    public int type() {
        return 0x03;
    }

    @Override
    public int headerBytes() {
        return 24;
    }

    @Override
    public boolean isPlain() {
        return true;
    }

    @Override
    public void encode(ByteBuf out, int start) {
        out.setShortLE(start + FES, status.code());
        out.setIntLE(start + FEI, information);
    }
}
