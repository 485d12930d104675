package io.ashlar.simulation.initiator;

import io.ashlar.common.NodeId;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayDeque;

/**
 * One direction of a host's connection: an ordered stream with random latency. While the link is
 * cut, data waits in the send buffer and is retransmitted. Occasionally the network delays this one
 * connection for longer than the host's timeout.
 */
final class HostWire {
    private static final long CUT_POLL_NANOS = 20 * SimWorld.MILLI;

    private static final long DELAY_NANOS_MAX = 12 * SimWorld.SECOND;

    private final SimWorld world;
    private final SimNetwork network;
    private final SimRandom random;
    private final NodeId from;
    private final NodeId to;
    private final ArrayDeque<Runnable> onTheWay = new ArrayDeque<>();
    private long delayedUntilNanos;

    HostWire(SimNetwork network, SimRandom random, NodeId from, NodeId to) {
        this.world = network.world();
        this.network = network;
        this.random = random;
        this.from = from;
        this.to = to;
    }

    void send(Runnable arrival) {
        onTheWay.add(arrival);
        long nanos =
                random.chance(0.01)
                        ? random.skewed(SimWorld.MILLI, 200 * SimWorld.MILLI)
                        : random.between(20 * SimWorld.MICRO, 200 * SimWorld.MICRO);
        world.after(nanos, this::arrive);
    }

    /** Delays what is in transit and what is sent next, unless the network has no delay spikes. */
    void delay() {
        if (!network.hasSpikes()) {
            return;
        }
        delayedUntilNanos = world.nowNanos() + random.skewed(100 * SimWorld.MILLI, DELAY_NANOS_MAX);
    }

    /** The sender drops its buffer. The oldest bytes may have left it, and still arrive. */
    void dropSendBuffer() {
        int inTheNetwork =
                random.chance(0.5) ? onTheWay.size() : random.nextInt(onTheWay.size() + 1);
        while (onTheWay.size() > inTheNetwork) {
            onTheWay.removeLast();
        }
    }

    private void arrive() {
        if (world.nowNanos() < delayedUntilNanos) {
            world.after(delayedUntilNanos - world.nowNanos(), this::arrive);
            return;
        }
        if (!network.delivers(from, to)) {
            world.after(CUT_POLL_NANOS, this::arrive);
            return;
        }
        Runnable next = onTheWay.poll();
        if (next != null) {
            next.run();
        }
    }
}
