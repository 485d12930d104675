package io.ashlar.volume.ingress;

import io.ashlar.volume.LoopShare;

/**
 * Generates the ids of one ingress's requests to owners. A reply is routed to the loop by its id
 * (see {@link LoopShare}). Owned by the loop.
 */
final class Numbers {
    private final int step;
    private long last;

    Numbers(LoopShare share) {
        this.step = share.count();
        this.last = share.number();
    }

    /** Returns an id higher than all earlier ones. */
    long next() {
        last += step;
        return last;
    }
}
