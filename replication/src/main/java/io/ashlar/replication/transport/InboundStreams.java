package io.ashlar.replication.transport;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each node's current inbound stream. A newer stream closes the previous one on the thread
 * that delivers both, so no older message can follow (docs/protocol.md, "Streams"). A node's
 * incarnation increases with each process, and an older process is rejected while a newer one is
 * connected.
 */
final class InboundStreams {
    /**
     * How many of a node's processes have their last stream number recorded. The oldest is evicted.
     */
    private static final int INCARNATIONS_MAX = 16;

    private static final class Node {
        private @Nullable InboundConnection current;
        private long currentIncarnation;
        private final Map<Long, Long> lastStream = new LinkedHashMap<>();
    }

    private final Map<NodeId, Node> nodes = new HashMap<>();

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
