package io.ashlar.volume.rules;

import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.wire.Action;

/**
 * What a read-only mapping forbids: changing data, and restricting or evicting other hosts.
 * Registering stays possible, because a reader needs it under a registrants-only reservation.
 */
public final class ReadOnlyRules {
    private ReadOnlyRules() {}

    /** For the ingress. */
    static boolean forbids(IoRequest request) {
        return switch (request) {
            case IoRequest.Write _,
                    IoRequest.OrWrite _,
                    IoRequest.CompareAndWrite _,
                    IoRequest.Zero _,
                    IoRequest.WriteCopy _,
                    IoRequest.Format _ ->
                    true;
            case IoRequest.ChangeReservations(_, var change) -> forbids(change);
            case IoRequest.Read _,
                    IoRequest.Settle _,
                    IoRequest.TakeCopyPoint _,
                    IoRequest.Flush _ ->
                    false;
        };
    }

    /** For the owner, since the ingress's view may be stale. */
    public static boolean forbids(Action action) {
        return action.isWriting()
                || (action instanceof Action.ChangeReservations(var change) && forbids(change));
    }

    private static boolean forbids(ReservationChange change) {
        return !(change instanceof ReservationChange.Register
                || change instanceof ReservationChange.Release
                || change instanceof ReservationChange.LegacyRelease
                || change instanceof ReservationChange.LegacyEnd);
    }
}
