package io.ashlar.replication;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import java.util.Collection;

/**
 * Messaging between the nodes of a cluster. Each pair of processes has one numbered stream per lane
 * and direction, which delivers without duplicates, and in order within each {@link Flow}. When a
 * stream breaks, an unknown suffix is lost. The next stream is accepted only after all messages of
 * the previous one were delivered or dropped (docs/dev/protocol.md, "Streams"). Thread-safe.
 */
public interface PeerTransport {
    /** Largest body of a message, in bytes. */
    int BODY_BYTES_MAX = 2 * 1024 * 1024;

    /** The body of a full-size probe, in bytes: more than a jumbo frame holds. */
    int PROBE_BYTES = 10 * 1024;

    /** Separate connections and loops, so that leases never wait behind data. */
    enum Lane {
        /** Heartbeats, their replies, and tickets. */
        LIVENESS,
        /** Everything else. */
        DATA
    }

    /**
     * What arrives from a node on the data lane. Only streams that have carried a full-size probe
     * count, and there any part of a message does, so a slow link is not silent.
     *
     * @param silentNanos the time since data last arrived, or was left unread for backpressure
     * @param hasHandshake whether a stream was established since, which takes only small packets
     */
    record Reception(long silentNanos, boolean hasHandshake) {
        public static final Reception NOTHING = new Reception(Long.MAX_VALUE, false);
    }

    /** This process. */
    ProcessId self();

    /**
     * Registers a family; call it before the transport starts. Its {@code connected} and {@code
     * disconnected} callbacks refer to this lane.
     */
    void register(Lane lane, MessageFamily family);

    /**
     * Sends a message to the process at the other end of the lane's current stream to a node. A
     * message to this node is delivered directly, possibly before this returns, and in order per
     * sending thread.
     *
     * @return false if nothing was sent: there is no stream, it was closed because the node's
     *     queues overflowed, or the peer lacks the message's {@link PeerMessage#wireVersion}
     */
    boolean send(Lane lane, NodeId to, PeerMessage message);

    /** Sends a message to several nodes, encoding it once. Nodes without a stream are skipped. */
    default void sendToAll(Lane lane, Collection<NodeId> to, PeerMessage message) {
        to.forEach(node -> send(lane, node, message));
    }

    /**
     * The bytes that each source of data may have outstanding. The queues hold a multiple of it, so
     * senders that keep within it never overflow them (docs/dev/protocol.md, "Bounded memory").
     */
    default long budgetBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Runs a task once the data lane's messages to a node are written or dropped, except for a
     * small remainder. It may run on any thread, also before this returns, and must not block.
     */
    default void whenSent(NodeId to, Runnable task) {
        task.run();
    }

    /**
     * How long the oldest message to a node has been queued on the data lane; 0 without a backlog.
     */
    default long backlogNanos(NodeId to) {
        return 0;
    }

    /**
     * Sends a frame on the data lane that shows only in the node's {@link #reception}. From the
     * first call on, each stream to the node begins with a full-size probe.
     */
    default void probe(NodeId to, boolean isFullSize) {}

    /** Whether the event loop that exchanges data with a node has not sent the last probe yet. */
    default boolean isProbeLate(NodeId to) {
        return false;
    }

    /**
     * Whether a node's machine refused the last connection on the liveness lane, as it does without
     * a process.
     */
    default boolean refusesConnections(NodeId node) {
        return false;
    }

    /** What arrives from a node that calls {@link #probe}. */
    default Reception reception(NodeId from) {
        return new Reception(0, false);
    }
}
