package io.ashlar.nvme.pdu;

import io.netty.buffer.ByteBuf;

/** A PDU that a controller sends. */
public sealed interface ControllerPdu
        permits IcRespPdu, C2hTermReqPdu, CapsuleRespPdu, C2hDataPdu, R2tPdu {
    int type();

    /** Length of the header, in bytes. */
    int headerBytes();

    /** Flags beside those of digests. */
    default int flags() {
        return 0;
    }

    /** Whether digests are left out, whatever was agreed on. */
    default boolean isPlain() {
        return false;
    }

    /**
     * Writes the fields after the common header.
     *
     * @param out a buffer in which the header is zeroed
     * @param start index of the PDU's first byte
     */
    void encode(ByteBuf out, int start);
}
