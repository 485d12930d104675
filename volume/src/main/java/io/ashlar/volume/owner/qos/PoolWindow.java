package io.ashlar.volume.owner.qos;

import io.ashlar.volume.wire.PoolLoad;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The queue depth that this node allows the volumes of one pool, per weight, and those of them that
 * are active. Thread-safe.
 */
final class PoolWindow {
    /** More than any host has in flight, even at a weight of 1. */
    static final double OPEN = 1 << 16;

    private final Set<VolumeWindow> active = new LinkedHashSet<>();
    private volatile double perWeight = OPEN;

    double perWeight() {
        return perWeight;
    }

    void set(double window) {
        perWeight = window;
    }

    synchronized void add(VolumeWindow volume) {
        active.add(volume);
    }

    /** Sums the volumes' loads since the last call, and drops the idle volumes. */
    synchronized PoolLoad measure(int pool, long now) {
        var load =
                new PoolLoad(
                        pool, 0, 0, PoolLoad.Latencies.NONE, PoolLoad.Latencies.NONE, 0, perWeight);
        for (Iterator<VolumeWindow> each = active.iterator(); each.hasNext(); ) {
            PoolLoad ofVolume = each.next().measure(pool, now);
            if (ofVolume == null) {
                each.remove();
            } else {
                load = load.plus(ofVolume);
            }
        }
        return load;
    }
}
