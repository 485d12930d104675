package io.ashlar.common.reservation;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;

/**
 * An SPC-2 reservation (RESERVE and RELEASE). It ends with its session, which it identifies by the
 * ingress process and the association's number there.
 */
public record LegacyReservation(ProcessId ingress, long association) {
    /**
     * Placeholder that a front end passes; the volume layer substitutes the sender's association.
     */
    public static final LegacyReservation OF_SENDER =
            new LegacyReservation(new ProcessId(new NodeId(1), 0), 0);
}
