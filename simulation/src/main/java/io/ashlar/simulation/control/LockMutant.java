package io.ashlar.simulation.control;

import io.ashlar.simulation.world.ControlFlaw;

/** A deliberate bug in the rules of locks, and the invariant that must catch it. */
public enum LockMutant {
    REPLICAS_UNLOCKED(LockInvariants.REDUNDANCY, ControlFlaw.REPLICAS_UNLOCKED),
    KEY_REPLACED(LockInvariants.REDUNDANCY, ControlFlaw.KEY_REPLACED),
    RUN_BY_NAME(LockInvariants.SCHEDULES, ControlFlaw.RUN_BY_NAME),
    /** Backups are retired by a clock that is ahead by more than the delay. */
    RETIRED_EARLY(LockInvariants.BACKUPS, ControlFlaw.NONE),
    STALE_CHANGE_KEPT(LockInvariants.DELAYS, ControlFlaw.STALE_CHANGE_KEPT);

    private final String invariant;
    private final ControlFlaw flaw;

    LockMutant(String invariant, ControlFlaw flaw) {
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
