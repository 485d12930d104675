package io.ashlar.common.reservation;

/** How reservations classify a command. */
public enum AccessKind {
    /** Conflicts only with exclusive access reservations. */
    READ,
    /** Conflicts with every reservation of another nexus. */
    WRITE,
    /** Conflicts only with an SPC-2 reservation. */
    OTHER
}
