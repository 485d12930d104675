package io.ashlar.iscsi.pdu;

import io.netty.buffer.ByteBuf;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Login Response, RFC 7143 section 11.13.
 *
 * @param status class and detail, {@link LoginStatus#code()}
 */
@RecordBuilder
public record LoginResponsePdu(
        boolean transit,
        boolean continued,
        int currentStage,
        int nextStage,
        long isid,
        int tsih,
        int initiatorTaskTag,
        int statSn,
        int expCmdSn,
        int maxCmdSn,
        int status)
        implements TargetPdu, LoginResponsePduBuilder.With {
    static final int OPCODE = 0x23;
    private static final int CONTINUE = 0x40;
    private static final int ISID = 8;
    private static final int TSIH = 14;
    private static final int STATUS = 36;

    static LoginResponsePdu decode(ByteBuf header) {
        int flags = header.getByte(Bhs.FLAGS);
        return new LoginResponsePdu(
                (flags & Bhs.FINAL) != 0,
                (flags & CONTINUE) != 0,
                flags >> 2 & 3,
                flags & 3,
                header.getLong(ISID) >>> 16,
                header.getUnsignedShort(TSIH),
                header.getInt(Bhs.INITIATOR_TASK_TAG),
                header.getInt(Bhs.STAT_SN),
                header.getInt(Bhs.EXP_CMD_SN),
                header.getInt(Bhs.MAX_CMD_SN),
                header.getUnsignedShort(STATUS));
    }

    @Override
    public void encode(ByteBuf out) {
        int flags = (transit ? Bhs.FINAL : 0) | (continued ? CONTINUE : 0);
        int start =
                Bhs.begin(
                        out, OPCODE, flags | currentStage << 2 | nextStage, initiatorTaskTag, this);
        out.setLong(start + ISID, isid << 16 | tsih);
        out.setShort(start + STATUS, status);
    }
}
