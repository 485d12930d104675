package io.ashlar.nvme.controller;

import io.ashlar.common.Payload;
import io.ashlar.common.Shard;
import io.ashlar.nvme.pdu.ControllerPdu;

/** What a connection's machine wants done; the transport does it, in order. */
public interface Effects {
    /** Sends a PDU. */
    void send(ControllerPdu pdu, Payload data);

    /** Digests and alignment of what is sent from the next PDU on. */
    void configure(boolean headerDigest, boolean dataDigest, int hostAlignment);

    /** Closes the transport once all that was sent is out; nothing is read any more. */
    void close();

    /** Stops or resumes reading the socket. What was read already is still decoded. */
    void pauseReading(boolean isPaused);

    /** Whether what was sent leaves at the pace at which it comes. */
    boolean isWritable();

    /**
     * Reads the socket at once, whether or not anything is known to lie there, and gives what came
     * to the machine, even if it is nothing.
     */
    void look();

    /**
     * Serves the connection on another shard from now on. Nothing is read before {@code then} has
     * run there.
     */
    void moveTo(Shard shard, Runnable then);
}
