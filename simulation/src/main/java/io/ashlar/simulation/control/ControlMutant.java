package io.ashlar.simulation.control;

import io.ashlar.simulation.world.ControlFlaw;

/** A deliberate bug in the control plane, and the invariant that must catch it. */
public enum ControlMutant {
    /** An incremental backup compares its snapshot with itself. */
    WRONG_BASE(ControlInvariants.BACKUP, ControlFlaw.NONE),

    /** A mirror's receiver does not repeat a write that has failed. */
    WRITE_UNCHECKED(ControlInvariants.MIRROR, ControlFlaw.NONE),
    QUOTAS_IGNORED(ControlInvariants.QUOTA, ControlFlaw.QUOTAS_IGNORED),
    SNAPSHOT_KEPT(ControlInvariants.LEFTOVER, ControlFlaw.SNAPSHOT_KEPT),
    JOB_KEPT(ControlInvariants.LEFTOVER, ControlFlaw.JOB_KEPT);

    private final String invariant;
    private final ControlFlaw flaw;

    ControlMutant(String invariant, ControlFlaw flaw) {
        this.invariant = invariant;
        this.flaw = flaw;
    }

    public String invariant() {
        return invariant;
    }

    ControlFlaw flaw() {
        return flaw;
    }
}
