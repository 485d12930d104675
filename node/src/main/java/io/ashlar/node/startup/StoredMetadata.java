package io.ashlar.node.startup;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.failover.TimerChoice;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The control state of a node in standby: a stored one, and never a leader. */
record StoredMetadata(ControlState state, TimerChoice timerChoice) implements MetadataClient {
    private static final String NO_RAFT = "this node is in standby";

    /**
     * Nodes may have got new keys since the state was stored. As for Raft without a leader, only
     * the revoked keys are refused.
     */
    StoredMetadata(ControlState stored, Clock clock) {
        this(
                stored.withAccess(stored.access().withNodeKeys(new TreeMap<>())),
                new TimerChoice(clock));
    }

    @Override
    public Runnable watch(Executor executor, Consumer<ControlState> listener) {
        executor.execute(() -> listener.accept(state));
        return () -> {};
    }

    @Override
    public void submit(Command command, Executor executor, Consumer<Outcome> done) {
        executor.execute(() -> done.accept(new Outcome.Unknown(NO_RAFT)));
    }

    @Override
    public void readBarrier(Executor executor, Consumer<Long> done) {
        executor.execute(() -> done.accept(-1L));
    }

    @Override
    public boolean isInTouch() {
        return false;
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public List<NodeId> voters() {
        return List.of();
    }

    LocalRaft raft() {
        return new NoRaft(0, Set.of(), false);
    }

    private record NoRaft(long term, Set<NodeId> voters, boolean canVote) implements LocalRaft {
        @Override
        public CompletableFuture<Void> takeOut(NodeId node) {
            return CompletableFuture.failedFuture(new EngineException(NO_RAFT));
        }
    }
}
