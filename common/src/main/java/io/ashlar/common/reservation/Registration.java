package io.ashlar.common.reservation;

/**
 * A registrant's key.
 *
 * @param key never 0
 * @param formerKey the key that this one replaced, or 0 for a new registration; used to recognize a
 *     retry of that command
 */
public record Registration(long key, long formerKey) {}
