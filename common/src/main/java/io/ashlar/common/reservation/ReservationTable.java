package io.ashlar.common.reservation;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One volume's reservations and write protection. Immutable; the maps are unmodifiable and ordered.
 *
 * @param generation increases with every change of registrations; its low 32 bits are reported
 * @param registrations by registrant
 * @param reservation null if there is none
 * @param legacy the SPC-2 reservation, which excludes persistent ones; null if there is none
 * @param noticeCount number of the newest notice
 * @param notices the newest notice of each nexus, so that a node that skips states misses none
 * @param last the last effective change, whose retry does not conflict
 * @param protection the volume's write protection
 */
public record ReservationTable(
        long generation,
        SortedMap<Nexus, Registration> registrations,
        @Nullable Reservation reservation,
        @Nullable LegacyReservation legacy,
        long noticeCount,
        SortedMap<Nexus, Notice> notices,
        @Nullable ReservationChange last,
        WriteProtection protection) {
    /** Maximum registrations per volume. */
    public static final int REGISTRATIONS_MAX = 2048;

    /** Maximum notices kept per volume. */
    public static final int NOTICES_MAX = REGISTRATIONS_MAX;

    /** Nothing was ever registered. */
    public static final ReservationTable EMPTY =
            new ReservationTable(
                    0,
                    Collections.emptySortedMap(),
                    null,
                    null,
                    0,
                    Collections.emptySortedMap(),
                    null,
                    WriteProtection.NONE);

    public ReservationTable {
        registrations = Collections.unmodifiableSortedMap(new TreeMap<>(registrations));
        notices = Collections.unmodifiableSortedMap(new TreeMap<>(notices));
    }

    /** A copy with other write protection. */
    public ReservationTable with(WriteProtection other) {
        if (other.equals(protection)) {
            return this;
        }
        return new ReservationTable(
                generation, registrations, reservation, legacy, noticeCount, notices, last, other);
    }

    /** Applies a change; see {@link ReservationRules}. */
    public Result apply(ReservationChange change, Iterable<Integer> targetPorts) {
        return ReservationRules.apply(this, change, targetPorts);
    }

    /**
     * The outcome of a change, and the resulting table.
     *
     * @param table the same instance if nothing has changed
     */
    public record Result(ReservationTable table, ReservationVerdict verdict) {}

    /** Whether nothing is reserved, so that access checks can be skipped. */
    public boolean isOpen() {
        return reservation == null && legacy == null;
    }

    public boolean isRegistered(Nexus nexus) {
        return registrations.containsKey(nexus);
    }

    /** Whether it holds the reservation, alone or with all registrants. */
    public boolean isHolder(Nexus nexus) {
        Reservation held = reservation;
        if (held == null) {
            return false;
        }
        return held.type().isAllRegistrants() ? isRegistered(nexus) : nexus.equals(held.holder());
    }

    /**
     * Whether a nexus may do this under the reservation (SPC-4 section 5.13.1, tables 66 and 67).
     * The caller checks the SPC-2 reservation and write protection.
     */
    public boolean permits(Nexus nexus, AccessKind kind) {
        Reservation held = reservation;
        if (held == null
                || kind == AccessKind.OTHER
                || (kind == AccessKind.READ && !held.type().isExclusiveAccess())) {
            return true;
        }
        return held.type().admitsRegistrants() ? isRegistered(nexus) : isHolder(nexus);
    }
}
