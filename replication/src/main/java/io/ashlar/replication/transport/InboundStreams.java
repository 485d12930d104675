package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.replication.PeerTransport.Reception;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each node's current inbound stream. A newer stream closes the previous one on the thread
 * that delivers both, so no older message can follow (docs/dev/protocol.md, "Streams"). A node's
 * incarnation increases with each process, and an older process is rejected while a newer one is
 * connected.
 */
final class InboundStreams {
    /**
     * How many of a node's processes have their last stream number recorded. The oldest is evicted.
     */
    private static final int INCARNATIONS_MAX = 16;

    /** When data from a node last arrived. Written by the loop, read by any thread. */
    static final class Arrivals {
        private static final long NEVER = Long.MIN_VALUE;

        private volatile long lastNanos = NEVER;
        private volatile boolean hasHandshake;
        private volatile @Nullable InetSocketAddress localAddress;

        void onHandshake(InetSocketAddress local) {
            localAddress = local;
            hasHandshake = true;
        }

        void onData(long nowNanos) {
            lastNanos = nowNanos;
            if (hasHandshake) {
                hasHandshake = false;
            }
        }

        private Reception reception(long nowNanos) {
            long last = lastNanos;
            return new Reception(last == NEVER ? Long.MAX_VALUE : nowNanos - last, hasHandshake);
        }
    }

    private static final class Node {
        private @Nullable InboundConnection current;
        private long currentIncarnation;
        private final Map<Long, Long> lastStream = new LinkedHashMap<>();
    }

    private final Map<NodeId, Node> nodes = new HashMap<>();
    private final Map<NodeId, Arrivals> arrivals = new ConcurrentHashMap<>();

    Arrivals arrivals(NodeId from) {
        return arrivals.computeIfAbsent(from, _ -> new Arrivals());
    }

    /** Where the node's last stream arrived. Thread-safe. */
    Optional<InetSocketAddress> localAddress(NodeId from) {
        return Optional.ofNullable(arrivals.get(from)).map(known -> known.localAddress);
    }

    /** Thread-safe. */
    Reception reception(NodeId from, long nowNanos) {
        Arrivals known = arrivals.get(from);
        return known == null ? Reception.NOTHING : known.reception(nowNanos);
    }

    /**
     * Makes a stream its node's current one. Returns "" on success, or the reason for rejecting it.
     */
    String accept(InboundConnection connection, ProcessId from, long stream) {
        Node node = nodes.computeIfAbsent(from.node(), _ -> new Node());
        Long last = node.lastStream.get(from.incarnation());
        if (last != null && stream <= last) {
            return "stream " + stream + " is older than " + last + ", which was accepted before";
        }
        InboundConnection former = node.current;
        if (former != null) {
            if (from.incarnation() < node.currentIncarnation) {
                return "a newer process of "
                        + from.node()
                        + " is connected: two daemons must not use one node id";
            }
            node.current = null;
            former.end("replaced by stream " + stream + " of " + from);
        }
        node.current = connection;
        node.currentIncarnation = from.incarnation();
        node.lastStream.put(from.incarnation(), stream);
        if (node.lastStream.size() > INCARNATIONS_MAX) {
            node.lastStream.remove(node.lastStream.keySet().iterator().next());
        }
        return "";
    }

    /** Called when any connection closes. */
    void onEnd(NodeId from, InboundConnection connection) {
        Node node = nodes.get(from);
        if (node != null && node.current == connection) {
            node.current = null;
        }
    }
}
