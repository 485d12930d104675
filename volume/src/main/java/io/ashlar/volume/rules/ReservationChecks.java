package io.ashlar.volume.rules;

import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Checks an access against a volume's reservations. */
public final class ReservationChecks {
    private ReservationChecks() {}

    /**
     * @param session the requester's session. An SPC-2 reservation of a process that has since
     *     restarted is ignored
     */
    public static boolean permit(
            ControlState view,
            VolumeRecord volume,
            Nexus nexus,
            LegacyReservation session,
            AccessKind kind) {
        ReservationTable table = volume.reservations();
        LegacyReservation legacy = table.legacy();
        if (legacy != null && view.isRegistered(legacy.ingress()) && !legacy.equals(session)) {
            return false;
        }
        return table.permits(nexus, kind);
    }
}
