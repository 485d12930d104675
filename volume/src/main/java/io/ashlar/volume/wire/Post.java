package io.ashlar.volume.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.replication.PeerMessage;

/**
 * Sends this module's data lane messages. Messages to this node itself are delivered in order, in a
 * later task of the volume shard.
 */
public interface Post {
    ProcessId self();

    /** Returns false if no stream is established, in which case nothing was sent. */
    boolean send(NodeId to, PeerMessage message);

    /** Sends to every reachable registered node, including this one. */
    void broadcast(PeerMessage message);
}
