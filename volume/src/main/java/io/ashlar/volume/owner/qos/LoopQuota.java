package io.ashlar.volume.owner.qos;

import io.ashlar.volume.owner.parts.OwnedPart;

/**
 * One loop's use of a pool's QoS limits. All loops together are limited to the node's share. While
 * other loops are waiting too, each gets a part proportional to its number of waiting volumes.
 * Owned by the loop.
 */
final class LoopQuota {
    private final PoolQuota node;

    /** Applies only while volumes of other loops are waiting. */
    private final Quota part = new Quota();

    /** The number of this loop's volumes that are throttled, by the pool's limits or their own. */
    private int waiting;

    LoopQuota(PoolQuota node) {
        this.node = node;
    }

    /** Called when a volume starts waiting. */
    void enter() {
        waiting++;
        node.waiting().incrementAndGet();
    }

    /** Called when a volume stops waiting. */
    void leave() {
        waiting--;
        node.waiting().decrementAndGet();
    }

    private boolean isShared() {
        return node.waiting().get() > waiting;
    }

    /**
     * Recomputes this loop's part from the numbers of waiting volumes. Called before its volumes
     * are resumed.
     */
    void divide(long now) {
        if (isShared()) {
            double share = Math.max(1, waiting) / (double) Math.max(1, node.waiting().get());
            part.commands().set(node.quota().commands().perSecond() * share, 0, now);
            part.bytes().set(node.quota().bytes().perSecond() * share, 0, now);
        }
    }

    /** Whether other volumes are already waiting for the pool's limits. */
    boolean isAwaited() {
        return node.waiting().get() > 0 && node.quota().isLimited();
    }

    boolean isFree(OwnedPart one) {
        return node.quota().isFree(one);
    }

    long waitNanos(OwnedPart one, long now) {
        long forNode = node.quota().waitNanos(one, now);
        return isShared() ? Math.max(forNode, part.waitNanos(one, now)) : forNode;
    }

    /** Returns how long this many such parts take to pass, shared with all waiting volumes. */
    long nanosFor(OwnedPart one, long count) {
        return node.quota().nanosFor(one, count * Math.max(1, node.waiting().get()));
    }

    void pay(OwnedPart one, long now) {
        node.pay(one, now);
        if (isShared()) {
            part.pay(one, now);
        }
    }

    /** See {@link PoolQuota#want}. */
    void want(VolumeTurns volume, OwnedPart one, long ownWaitNanos, long now) {
        node.want(volume, one, ownWaitNanos, now);
    }
}
