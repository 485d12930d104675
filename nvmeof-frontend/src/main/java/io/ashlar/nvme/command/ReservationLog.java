package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Notice;

/**
 * Reservation Notification log page (80h).
 *
 * @param count number of the notification on its controller, from 1
 * @param type what has happened; 0 for the empty page
 */
public record ReservationLog(long count, int type, int namespaceId) {
    public static final ReservationLog EMPTY = new ReservationLog(0, 0, 0);

    private static final int BYTES = 64;
    private static final int REGISTRATION_PREEMPTED = 1;
    private static final int RESERVATION_RELEASED = 2;
    private static final int RESERVATION_PREEMPTED = 3;

    public static int typeOf(Notice.Kind kind) {
        return switch (kind) {
            case PREEMPTED -> REGISTRATION_PREEMPTED;
            case RELEASED -> RESERVATION_RELEASED;
            case CLEARED -> RESERVATION_PREEMPTED;
        };
    }

    /**
     * @param available how many pages follow this one, at most 255
     */
    public Payload encode(int available) {
        return new Structure(BYTES)
                .u64(0, count)
                .u8(8, type)
                .u8(9, available)
                .u32(12, namespaceId)
                .done();
    }
}
