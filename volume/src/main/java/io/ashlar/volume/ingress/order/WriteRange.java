package io.ashlar.volume.ingress.order;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.volume.IoRequest;
import org.jspecify.annotations.Nullable;

/** The bytes of a volume that a command changes, from {@code offset} up to {@code end}. */
public record WriteRange(VolumeId volume, long offset, long end) {
    /** Represents the reservation table. No data range overlaps it. */
    private static final long RESERVATIONS_OFFSET = -1;

    /** Null if a late copy of the request on an abandoned path would do no harm. */
    public static @Nullable WriteRange of(IoRequest request) {
        return switch (request) {
            case IoRequest.Write write -> of(write, write.offset(), write.data().length());
            case IoRequest.OrWrite or -> of(or, or.offset(), or.data().length());
            case IoRequest.CompareAndWrite compare ->
                    of(compare, compare.offset(), compare.data().length());
            case IoRequest.Zero zero -> of(zero, zero.offset(), zero.length());
            case IoRequest.WriteCopy copy -> of(copy, copy.offset(), copy.length());
            case IoRequest.Format format -> whole(format.volume());
            // An NVMe host is the same registrant on every path, so its changes need one order.
            case IoRequest.ChangeReservations(_, var change) when isOfNvmeHost(change) ->
                    of(request, RESERVATIONS_OFFSET, 1);
            case IoRequest.Read _,
                    IoRequest.Settle _,
                    IoRequest.TakeCopyPoint _,
                    IoRequest.Flush _,
                    IoRequest.ChangeReservations _ ->
                    null;
        };
    }

    private static boolean isOfNvmeHost(ReservationChange change) {
        return switch (change) {
            case ReservationChange.Register c -> c.nexus().isNvmeHost();
            case ReservationChange.Reserve c -> c.nexus().isNvmeHost();
            case ReservationChange.Release c -> c.nexus().isNvmeHost();
            case ReservationChange.Clear c -> c.nexus().isNvmeHost();
            case ReservationChange.Preempt c -> c.nexus().isNvmeHost();
            default -> false;
        };
    }

    private static WriteRange of(IoRequest request, long offset, long length) {
        return new WriteRange(request.volume(), offset, offset + length);
    }

    public static WriteRange whole(VolumeId volume) {
        return new WriteRange(volume, 0, Long.MAX_VALUE);
    }

    public boolean overlaps(@Nullable WriteRange other) {
        return other != null
                && offset < other.end
                && other.offset < end
                && volume.equals(other.volume);
    }
}
