package io.ashlar.iscsi.pdu;

import io.netty.buffer.ByteBuf;

/**
 * SCSI Data-Out, RFC 7143 section 11.7.
 *
 * @param last the F bit: the sequence ends with this PDU
 * @param targetTransferTag the soliciting R2T's tag, or {@link Bhs#RESERVED_TAG} if unsolicited
 * @param dataSn number in its sequence
 * @param bufferOffset the unsigned byte offset in the command's data
 */
public record DataOutPdu(
        boolean last,
        long lun,
        int initiatorTaskTag,
        int targetTransferTag,
        int expStatSn,
        int dataSn,
        int bufferOffset)
        implements InitiatorPdu {
    static final int OPCODE = 0x05;
    private static final int DATA_SN = 36;
    private static final int BUFFER_OFFSET = 40;

    /** Data carries no CmdSN. */
    @Override
    public boolean immediate() {
        return true;
    }

    static DataOutPdu decode(ByteBuf header) {
        return new DataOutPdu(
                (header.getByte(Bhs.FLAGS) & Bhs.FINAL) != 0,
                header.getLong(Bhs.LUN),
                header.getInt(Bhs.INITIATOR_TASK_TAG),
                header.getInt(Bhs.TARGET_TRANSFER_TAG),
                header.getInt(Bhs.EXP_STAT_SN),
                header.getInt(DATA_SN),
                header.getInt(BUFFER_OFFSET));
    }

    @Override
    public void encode(ByteBuf out) {
        int start = Bhs.begin(out, OPCODE, last ? Bhs.FINAL : 0, initiatorTaskTag);
        out.setLong(start + Bhs.LUN, lun);
        out.setInt(start + Bhs.TARGET_TRANSFER_TAG, targetTransferTag);
        out.setInt(start + Bhs.EXP_STAT_SN, expStatSn);
        out.setInt(start + DATA_SN, dataSn).setInt(start + BUFFER_OFFSET, bufferOffset);
    }
}
