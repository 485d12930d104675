package io.ashlar.volume;

import io.ashlar.common.VolumeId;

/**
 * The volumes that one of a node's loops serves: those whose id modulo the loop count is its
 * number. The request ids that a loop generates have the same remainder, so that replies are routed
 * back to it.
 *
 * @param number the loop's index, from 0
 * @param count the number of loops
 */
public record LoopShare(int number, int count) {

    /** Whether this loop runs the node-wide tasks. */
    public boolean isFirst() {
        return number == 0;
    }

    /** Whether the volume is served here. */
    public boolean has(VolumeId volume) {
        return of(volume.value(), count) == number;
    }

    /** Returns the loop for a volume id or a request id. */
    public static int of(long id, int count) {
        return Math.floorMod(id, count);
    }
}
