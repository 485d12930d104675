package io.ashlar.iscsi.scsi.reservation;

import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;

/**
 * RESERVE and RELEASE (6) and (10), SPC-2 sections 7.21 to 7.24, of whole logical units and for the
 * sender itself; with the exceptions for registrants of SPC-4 section 5.13.3 (CRH).
 */
public final class LegacyReserves {
    private LegacyReserves() {}

    public static void reserve(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        var change =
                new ReservationChange.LegacyReserve(nexus.nexus(), LegacyReservation.OF_SENDER);
        ReserveOut.change(nexus, unit, task, change);
    }

    public static void release(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        var change =
                new ReservationChange.LegacyRelease(nexus.nexus(), LegacyReservation.OF_SENDER);
        ReserveOut.change(nexus, unit, task, change);
    }
}
