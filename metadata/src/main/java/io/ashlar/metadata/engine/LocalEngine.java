package io.ashlar.metadata.engine;

import io.ashlar.common.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * An engine for a single process, without a log: it applies each entry at once, and keeps nothing.
 */
public final class LocalEngine implements ConsensusEngine {
    private final NodeId node;
    private final ReplicatedStateMachine machine;
    private final ExecutorService applier =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("local-engine").factory());

    /** Written by the applier. */
    private volatile long index;

    /**
     * @param node the leader that it reports
     */
    public LocalEngine(NodeId node, ReplicatedStateMachine machine) {
        this.node = node;
        this.machine = machine;
    }

    @Override
    public CompletableFuture<Void> propose(byte[] entry, Duration timeout) {
        return run(() -> {
            long next = index + 1;
            machine.apply(1, next, ByteBuffer.wrap(entry));
            index = next;
            machine.publish();
        });
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        return run(() -> {});
    }

    private CompletableFuture<Void> run(Runnable task) {
        try {
            return CompletableFuture.runAsync(task, applier);
        } catch (RejectedExecutionException _) {
            return refused("the engine has stopped");
        }
    }

    private static <T> CompletableFuture<T> refused(String reason) {
        return CompletableFuture.failedFuture(new EngineException(reason));
    }

    @Override
    public CompletableFuture<Void> changeVoters(
            List<Voter> expected, List<Voter> voters, Set<NodeId> leaving) {
        return refused("a local engine has no voters");
    }

    @Override
    public void follow() {}

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        return refused("a local engine has no voters");
    }

    @Override
    public void stepDown() {}

    @Override
    public void ping(Runnable pong) {
        run(pong);
    }

    @Override
    public void onRegistered(Map<NodeId, String> raftAddresses) {}

    @Override
    public CompletableFuture<Long> snapshotNow() {
        return refused("a local engine takes no snapshots");
    }

    @Override
    public EngineStatus status() {
        long applied = index;
        return new EngineStatus(
                EngineStatus.Role.LEADER,
                Optional.of(node),
                1,
                applied,
                applied,
                applied,
                -1,
                List.of(),
                true,
                true);
    }

    @Override
    public boolean isCaughtUpLeader() {
        return true;
    }

    @Override
    public boolean isStale() {
        return false;
    }

    @Override
    public boolean isFollowing(NodeId follower) {
        return true;
    }

    @Override
    public void close() {
        applier.close();
    }
}
