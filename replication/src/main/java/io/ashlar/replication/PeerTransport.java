package io.ashlar.replication;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import java.util.Collection;

/**
 * Messages between the nodes of a cluster. Each pair of processes has, per lane and direction, one
 * numbered stream at a time: in order, nothing twice. When it breaks, an unknown tail of it is
 * lost, and the next one is answered only when all that came by the former was handed to its family
 * or dropped (docs/protocol.md, "Streams"). Safe for use by any thread.
 */
public interface PeerTransport {
    /** Largest body of a message, in bytes. */
    int BODY_BYTES_MAX = 2 * 1024 * 1024;

    /** Separate connections and loops, so that leases never wait behind data. */
    enum Lane {
        /** Beacons and their answers, tickets, heartbeats. */
        LIVENESS,
        /** Everything else. */
        DATA
    }

    /** This process. */
    ProcessId self();

    /**
     * Adds a family; only before the transport starts. {@code connected} and {@code disconnected}
     * tell of one lane.
     */
    void register(Lane lane, MessageFamily family);

    /**
     * Sends a message to whatever process the lane's stream to the node leads to. A message to this
     * node itself is handed to its family, perhaps before this returns; those of one thread in
     * order.
     *
     * @return false if no stream stands, it is so far behind that it was broken, or the peer lacks
     *     the message's {@link PeerMessage#wireVersion}; then nothing was sent
     */
    boolean send(Lane lane, NodeId to, PeerMessage message);

    /**
     * The same to several nodes, made ready for the wire once. Those to which no stream stands are
     * left out.
     */
    default void sendToAll(Lane lane, Collection<NodeId> to, PeerMessage message) {
        to.forEach(node -> send(lane, node, message));
    }
}
