package io.ashlar.volume;

/**
 * The cause of a reset, which aborts all commands for a volume and releases its SPC-2 reservation.
 * The causes differ only in the unit attention that other hosts get (SAM-5 section 5.14.2).
 */
public enum Reset {
    /** LOGICAL UNIT RESET. */
    LOGICAL_UNIT,
    /** TARGET WARM RESET: a hard reset of all volumes mapped to the requesting host. */
    TARGET,
    /** TARGET COLD RESET: a hard reset that is reported as a power-on. */
    POWER_ON
}
