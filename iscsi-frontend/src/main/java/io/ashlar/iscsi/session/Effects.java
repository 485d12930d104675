package io.ashlar.iscsi.session;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.volume.memory.HostOutput;

/** Output of a connection's state machine; the transport executes the calls in order. */
public interface Effects extends HostOutput {
    /** Sends a PDU. */
    void send(TargetPdu pdu, Payload data);

    /**
     * Sets the digests for both directions from the next PDU on, and the longest data segment to
     * accept, in bytes.
     */
    void configure(boolean headerDigest, boolean dataDigest, int receiveBytesMax);

    /** Stops reading, and closes the socket after all pending output is written. */
    void close();
}
