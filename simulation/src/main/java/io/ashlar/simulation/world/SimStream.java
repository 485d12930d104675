package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.PeerTransport.Lane;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * One numbered stream between two processes: ordered within each flow, without duplicates, and it
 * can break at any point.
 */
final class SimStream {
    private static final double OVERTAKE_CHANCE = 0.25;

    private static final class Envelope {
        /** Null for the first envelope, which only confirms the stream. */
        @Nullable PeerMessage message;

        long arrivesAtNanos;

        Envelope(@Nullable PeerMessage message, long arrivesAtNanos) {
            this.message = message;
            this.arrivesAtNanos = arrivesAtNanos;
        }
    }

    private final SimNetwork network;
    private final SimTransport sender;
    private final SimTransport receiver;
    private final Lane lane;
    private final long number;
    private final ArrayDeque<Envelope> inFlight = new ArrayDeque<>();
    private long lastArrivalNanos;
    private boolean broken;
    private boolean closed;

    /** Whether a full-size probe has been sent, and whether one is waiting for a larger MTU. */
    private boolean isProbed;

    private boolean hasStuckProbe;

    /** Whether the timeout for a message that does not pass is running. */
    private boolean isTimingOut;

    SimStream(
            SimNetwork network,
            SimTransport sender,
            SimTransport receiver,
            Lane lane,
            long number) {
        this.network = network;
        this.sender = sender;
        this.receiver = receiver;
        this.lane = lane;
        this.number = number;
    }

    NodeId from() {
        return sender.self().node();
    }

    NodeId to() {
        return receiver.self().node();
    }

    SimTransport receiver() {
        return receiver;
    }

    SimProcess fromProcess() {
        return sender.process();
    }

    SimProcess toProcess() {
        return receiver.process();
    }

    Lane lane() {
        return lane;
    }

    long number() {
        return number;
    }

    boolean isBroken() {
        return broken;
    }

    boolean isBetween(NodeId one, NodeId other) {
        return (from().equals(one) && to().equals(other))
                || (from().equals(other) && to().equals(one));
    }

    /** Whether its lane is blocked, or its next message is too large for the link. */
    boolean isStopped() {
        Envelope head = inFlight.peek();
        return hasStuckProbe || network.stops(this, head == null ? null : head.message);
    }

    /** Discards all undelivered messages, including those that have arrived. */
    void close() {
        closed = true;
        inFlight.clear();
    }

    /**
     * Notifies the receiver that the stream is established, since earlier replies may have been
     * lost.
     */
    void confirm() {
        post(null);
    }

    void send(PeerMessage message) {
        post(message);
    }

    /**
     * A probe takes no time and no random number, so probing leaves runs without such faults as
     * they are.
     */
    void probe(boolean isFullSize) {
        if (broken || closed) {
            return;
        }
        hasStuckProbe |= (isFullSize || !isProbed) && network.hasSmallMtu(from(), to());
        isProbed = true;
        if (isStopped()) {
            startTimeout();
        } else if (network.delivers(from(), to())
                && network.stalledUntil(from(), to()) <= network.world().nowNanos()) {
            receiver.onProbe(from());
        }
    }

    private void startTimeout() {
        if (!isTimingOut) {
            isTimingOut = true;
            network.breakIfStillBlocked(this);
        }
    }

    private void post(@Nullable PeerMessage message) {
        if (broken) {
            return; // into the socket's buffer, and lost with it
        }
        long now = network.world().nowNanos();
        long arrival = now + network.delay() + network.extraDelay(from(), to());
        arrival = Math.max(arrival, network.stalledUntil(from(), to()));
        lastArrivalNanos = Math.max(arrival, lastArrivalNanos);
        inFlight.add(new Envelope(message, lastArrivalNanos));
        overtake();
        network.world().after(lastArrivalNanos - now, this::arrive);
    }

    /**
     * Sometimes moves the newest message ahead of the messages of other flows, as a sender's queue
     * does. The arrival times keep their order.
     */
    private void overtake() {
        Iterator<Envelope> newestFirst = inFlight.descendingIterator();
        Envelope place = newestFirst.next();
        PeerMessage message = place.message;
        Flow flow = message == null ? null : message.flow();
        if (flow == null || !newestFirst.hasNext() || !network.random().chance(OVERTAKE_CHANCE)) {
            return;
        }
        while (newestFirst.hasNext()) {
            Envelope earlier = newestFirst.next();
            Flow other = earlier.message == null ? null : earlier.message.flow();
            if (other == null || other.key().equals(flow.key())) {
                return;
            }
            place.message = earlier.message;
            earlier.message = message;
            place = earlier;
        }
    }

    /** Resends the messages in flight after a partition has healed. */
    void retransmit() {
        isTimingOut = false;
        hasStuckProbe &= network.hasSmallMtu(from(), to());
        long now = network.world().nowNanos();
        for (Envelope envelope : inFlight) {
            if (envelope.arrivesAtNanos <= now) {
                lastArrivalNanos = Math.max(lastArrivalNanos, now + network.delay());
                envelope.arrivesAtNanos = lastArrivalNanos;
                network.world().after(lastArrivalNanos - now, this::arrive);
            } else {
                envelope.arrivesAtNanos = Math.max(envelope.arrivesAtNanos, lastArrivalNanos);
                network.world().after(envelope.arrivesAtNanos - now, this::arrive);
            }
        }
    }

    private void arrive() {
        Envelope head = inFlight.peek();
        if (head == null
                || head.arrivesAtNanos > network.world().nowNanos()
                || !network.delivers(from(), to())) {
            return;
        }
        if (isStopped()) {
            if (broken) {
                inFlight.clear();
            } else {
                startTimeout();
            }
            return;
        }
        inFlight.poll();
        receiver.shard().execute(() -> handOver(head.message));
    }

    private void handOver(@Nullable PeerMessage message) {
        if (closed) {
            return;
        }
        if (message == null) {
            receiver.answersLost(lane, sender.self());
        } else {
            receiver.handOver(lane, sender.self(), message);
        }
    }

    /**
     * Breaks the stream. A prefix of the messages in flight still arrives; the sender notices
     * later.
     */
    void breakNow() {
        broken = true;
        int surviving =
                network.delivers(from(), to()) && !isStopped()
                        ? network.random().nextInt(inFlight.size() + 1)
                        : 0;
        network.world()
                .trace(
                        "net: stream %s -> %s %s #%d breaks, %d of %d survive",
                        sender.self(), receiver.self(), lane, number, surviving, inFlight.size());
        while (inFlight.size() > surviving) {
            inFlight.removeLast();
        }
        long notice = network.random().skewed(50 * SimWorld.MICRO, 300 * SimWorld.MILLI);
        network.world().after(notice, () -> sender.broken(this));
    }
}
