package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.Registration;
import io.ashlar.common.reservation.Reservation;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.reservation.WriteProtection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts reservations to API objects. */
public final class ReservationViews {
    private ReservationViews() {}

    /** The initiator port that set write protection; null if it is off. */
    public static @Nullable String protector(WriteProtection protection) {
        Nexus actor = protection.actor();
        return protection.isSet() && actor != null ? actor.initiatorPort() : null;
    }

    /** Null if no host has ever registered or reserved. */
    public static Schemas.@Nullable Reservations of(ReservationTable table) {
        if (table.with(WriteProtection.NONE).equals(ReservationTable.EMPTY)) {
            return null;
        }
        List<Schemas.Registrant> registrants =
                table.registrations().entrySet().stream()
                        .map(each -> registrant(each.getKey(), each.getValue()))
                        .toList();
        Reservation held = table.reservation();
        Nexus holder = held == null ? null : held.holder();
        Registration registration = holder == null ? null : table.registrations().get(holder);
        LegacyReservation legacy = table.legacy();
        return new Schemas.Reservations(
                table.generation(),
                held == null ? null : held.type().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                holder == null || registration == null ? null : registrant(holder, registration),
                legacy == null ? null : legacy.ingress().node().value(),
                registrants);
    }

    private static Schemas.Registrant registrant(Nexus nexus, Registration registration) {
        return new Schemas.Registrant(
                nexus.initiatorPort(),
                nexus.targetPort(),
                HexFormat.of().toHexDigits(registration.key()));
    }
}
