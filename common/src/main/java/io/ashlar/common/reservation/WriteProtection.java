package io.ashlar.common.reservation;

import org.jspecify.annotations.Nullable;

/**
 * A volume's write protection, which one host sets for all: SWP in the SCSI control mode page.
 *
 * @param isSet whether writes are rejected
 * @param number counts the changes that hosts are notified of, so that a node that skips states
 *     misses none
 * @param actor the nexus that made the newest change and needs no notification; null for an
 *     operator
 * @param othersNumber the newest change not made by {@code actor}
 */
public record WriteProtection(
        boolean isSet, long number, @Nullable Nexus actor, long othersNumber) {
    /** The initial state. */
    public static final WriteProtection NONE = new WriteProtection(false, 0, null, 0);

    /**
     * The state after a change.
     *
     * @param by null for an operator
     */
    WriteProtection changed(boolean isNowSet, @Nullable Nexus by) {
        if (isNowSet == isSet) {
            return this;
        }
        boolean isBySame = by != null && by.equals(actor);
        return new WriteProtection(isNowSet, number + 1, by, isBySame ? othersNumber : number);
    }

    /** The state after a reset, which hosts are notified of anyway. */
    WriteProtection reset() {
        return new WriteProtection(false, number, actor, othersNumber);
    }

    /** The number of the newest change that this nexus must be notified of. */
    public long numberFor(Nexus nexus) {
        return nexus.equals(actor) ? othersNumber : number;
    }
}
