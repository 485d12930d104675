package io.ashlar.volume.owner.qos;

import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.wire.PoolDemand;
import io.ashlar.volume.wire.PoolDemand.Demand;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** This node's share of one pool's QoS limits, and its volumes' demand. Thread-safe. */
final class PoolQuota {
    /** The demand for one of the two limits. */
    private static final class Side {
        private final Set<VolumeTurns> wanting = new HashSet<>();
        private long used;
        private double perSecond;

        /** Returns the demand since the last call, averaged with the previous value. */
        Demand demand(double seconds) {
            perSecond = (perSecond + used / seconds) / 2;
            Demand demand = new Demand(Math.round(perSecond), wanting.size());
            used = 0;
            wanting.clear();
            return demand;
        }
    }

    private final Quota quota = new Quota();
    private final Side commands = new Side();
    private final Side bytes = new Side();

    /** The number of volumes that are throttled, by the pool's limits or their own. */
    private final AtomicInteger waiting = new AtomicInteger();

    Quota quota() {
        return quota;
    }

    AtomicInteger waiting() {
        return waiting;
    }

    synchronized void pay(OwnedPart part, long now) {
        quota.pay(part, now);
        commands.used += part.commands();
        bytes.used += part.hostBytes();
    }

    /**
     * Records a throttled part.
     *
     * @param ownWaitNanos its wait for the volume's own limits; if that is longer, it adds no
     *     demand for the pool
     */
    synchronized void want(VolumeTurns volume, OwnedPart part, long ownWaitNanos, long now) {
        long forCommands = quota.commands().waitNanos(part.commands(), now);
        long forBytes = quota.bytes().waitNanos(part.hostBytes(), now);
        if (forCommands > ownWaitNanos) {
            commands.wanting.add(volume);
        }
        if (forBytes > ownWaitNanos) {
            bytes.wanting.add(volume);
        }
    }

    /**
     * @param seconds the time since the last call
     */
    synchronized PoolDemand demand(int pool, double seconds) {
        return new PoolDemand(pool, commands.demand(seconds), bytes.demand(seconds));
    }
}
