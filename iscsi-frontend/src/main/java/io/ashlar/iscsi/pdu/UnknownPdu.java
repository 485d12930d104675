package io.ashlar.iscsi.pdu;

import io.netty.buffer.ByteBuf;

/** A header with an opcode that no initiator may send; it is answered with a Reject. */
public record UnknownPdu(int opcode, int initiatorTaskTag) implements InitiatorPdu {

    /** Its CmdSN is unknown. */
    @Override
    public boolean immediate() {
        return true;
    }

    static UnknownPdu decode(ByteBuf header) {
        return new UnknownPdu(
                header.getByte(Bhs.OPCODE) & Bhs.OPCODE_MASK,
                header.getInt(Bhs.INITIATOR_TASK_TAG));
    }

    @Override
    public void encode(ByteBuf out) {
        Bhs.begin(out, opcode, 0, initiatorTaskTag);
    }
}
