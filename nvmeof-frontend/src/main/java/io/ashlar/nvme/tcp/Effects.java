package io.ashlar.nvme.tcp;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.pdu.ControllerPdu;
import io.ashlar.volume.memory.HostOutput;

/** Output of a connection's state machine; the transport executes the calls in order. */
public interface Effects extends HostOutput {
    /** Sends a PDU. */
    void send(ControllerPdu pdu, Payload data);

    /** Sets the digests and the alignment from the next PDU on. */
    void configure(boolean headerDigest, boolean dataDigest, int hostAlignment);

    /** Stops reading, and closes the socket after all pending output is written. */
    void close();

    /** Stops or resumes reading the socket. What was read already is still decoded. */
    void pauseReading(boolean isPaused);

    /**
     * Reads the socket immediately, without waiting for readiness, and passes the result to the
     * state machine even if it is empty.
     */
    void readNow();
}
