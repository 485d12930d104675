package io.ashlar.node.startup;

import io.ashlar.common.NodeId;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.engine.Voter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The control plane's view of this node's Raft server. */
record NodeRaft(MetadataServer server, Function<NodeId, CompletableFuture<Void>> removal)
        implements LocalRaft {
    @Override
    public long term() {
        return server.status().term();
    }

    @Override
    public boolean canVote() {
        return server.status().canVote();
    }

    @Override
    public Set<NodeId> voters() {
        return server.status().voters().stream().map(Voter::node).collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Void> takeOut(NodeId node) {
        return removal.apply(node);
    }
}
