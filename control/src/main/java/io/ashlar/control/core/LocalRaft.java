package io.ashlar.control.core;

import io.ashlar.common.NodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** This node's part in Raft. Thread-safe. */
public interface LocalRaft {
    /** The latest Raft term that this node has seen. */
    long term();

    /** The Raft voters, according to this node's configuration. */
    Set<NodeId> voters();

    /** Whether this node votes now. A new voter does so shortly after {@link #voters} names it. */
    boolean canVote();

    /**
     * Removes a node from the Raft configuration, moving its vote to another node if it has one.
     * Fails with the reason.
     */
    CompletableFuture<Void> takeOut(NodeId node);
}
