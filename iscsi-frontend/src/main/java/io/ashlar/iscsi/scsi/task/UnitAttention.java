package io.ashlar.iscsi.scsi.task;

/**
 * Unit attention conditions that this target raises, in order of priority (SAM-5 section 5.14.2).
 * Each is pending at most once, so one host cannot make another host's queue grow.
 */
public enum UnitAttention {
    /** Reported at the start of every session. */
    POWER_ON(0x2900),
    /** A target cold reset, by another nexus. */
    POWER_ON_OCCURRED(0x2901),
    /** A target warm reset. */
    HARD_RESET(0x2902),
    LOGICAL_UNIT_RESET(0x2903),
    NEXUS_LOSS(0x2907),
    /** Another nexus aborted commands of this one, which ended without a status. */
    COMMANDS_CLEARED(0x2F00),
    LUNS_CHANGED(0x3F0E),
    RESERVATIONS_PREEMPTED(0x2A03),
    RESERVATIONS_RELEASED(0x2A04),
    REGISTRATIONS_PREEMPTED(0x2A05),
    INQUIRY_CHANGED(0x3F03),
    MODE_CHANGED(0x2A01),
    CAPACITY_CHANGED(0x2A09),
    PATHS_CHANGED(0x2A06),
    /** INFORMATION holds the threshold's offset in mode page 1Ch/02h. */
    SOFT_THRESHOLD_REACHED(0x3807, Thresholds.PAGE_AT);

    private final Sense sense;

    UnitAttention(int code) {
        sense = new Sense(Sense.UNIT_ATTENTION_KEY, code);
    }

    UnitAttention(int code, long information) {
        sense = new Sense(Sense.UNIT_ATTENTION_KEY, code, information);
    }

    public Sense sense() {
        return sense;
    }

    int bit() {
        return 1 << ordinal();
    }

    /**
     * The bits of the conditions that this one supersedes: a reset implies all lesser resets and
     * the clearing of commands. It does not supersede changes of paths, capacity or reservations.
     */
    int covered() {
        return Math.max(0, (COMMANDS_CLEARED.bit() - bit()) << 1);
    }

    /** Whether it restores the default mode parameters, SPC-4 section 5.10. */
    boolean isReset() {
        return compareTo(NEXUS_LOSS) < 0;
    }
}
