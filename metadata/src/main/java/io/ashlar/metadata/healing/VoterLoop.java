package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the Raft leader, applies the voter changes that {@link Votes} plans and the leadership
 * transfers that the fault detectors ask for. Also removes a node from the Raft group. Owned by one
 * shard, except for {@link #remove}.
 */
public final class VoterLoop {
    private static final Logger LOG = LoggerFactory.getLogger(VoterLoop.class);

    private static final Duration TICK = Duration.ofMillis(250);

    /** Ticks between checks of the voters, long enough for a change to complete. */
    private static final int TICKS_PER_CHECK = 20;

    private final Clock clock;
    private final Shard shard;
    private final MetadataServer server;
    private final NodeId self;
    private final FaultView faults;
    private final Downtime silence = new Downtime();
    private int ticks;
    private boolean wasLeader;
    private boolean ended;
    private boolean isChangePending;

    public VoterLoop(
            Clock clock, Shard shard, MetadataServer server, NodeId self, FaultView faults) {
        this.clock = clock;
        this.shard = shard;
        this.server = server;
        this.self = self;
        this.faults = faults;
    }

    /** Starts the loop; call once, from any thread. Running the result stops it. */
    public Runnable start() {
        shard.execute(this::tick);
        return () -> shard.execute(() -> ended = true);
    }

    private void tick() {
        assert shard.isCurrent();
        if (ended) {
            return;
        }
        boolean isLeader = server.client().isLeader();
        if (isLeader && !wasLeader) {
            silence.restart();
        }
        wasLeader = isLeader;
        if (!isChangePending) {
            faults.betterLeader()
                    .ifPresent(
                            to -> await("the hand-over to " + to, server.transferLeadership(to)));
        }
        if (++ticks % TICKS_PER_CHECK == 0 && isLeader) {
            checkVoters();
        }
        shard.schedule(TICK.toNanos(), this::tick);
    }

    private void checkVoters() {
        ControlState state = server.client().state();
        Links links = faults.links();
        Downtime.Absent absent =
                silence.update(
                        state,
                        process ->
                                faults.isReachable(process)
                                        && !links.isFlapping(process.node())
                                        && server.client().isFollowing(process.node()),
                        clock.nanos());
        List<Voter> voters = server.status().voters();
        if (isChangePending || voters.isEmpty() || !faults.hearsMajority()) {
            return;
        }
        switch (Votes.next(state, voters, self, absent.exceptMaintenance(state))) {
            case Votes.Step.Keep() -> {}
            case Votes.Step.HandOver(NodeId to) -> {
                LOG.info("{} hands the lead of the control plane to {}", self, to);
                await("the hand-over to " + to, server.transferLeadership(to));
            }
            case Votes.Step.Change(List<Voter> wanted) -> {
                LOG.info("votes go from {} to {}", voters, wanted);
                await("the change of voters", server.changeVoters(voters, wanted, Set.of()));
            }
        }
    }

    private void await(String what, CompletableFuture<Void> change) {
        isChangePending = true;
        change.whenComplete((_, error) ->
                shard.execute(() -> {
                    isChangePending = false;
                    if (error != null) {
                        LOG.info("{}: {}", what, error.toString());
                    }
                }));
    }

    /**
     * Removes a node from the Raft group and moves its vote to another. Works on any node, from any
     * thread. Fails with an {@link IllegalStateException} if there is none to take it.
     */
    public CompletableFuture<Void> remove(NodeId node) {
        return remove(
                server,
                node,
                process -> faults.isReachable(process) || process.node().equals(self));
    }

    /** The same, on a node that runs no such loop. */
    public static CompletableFuture<Void> remove(
            MetadataServer server, NodeId node, Predicate<ProcessId> isReachable) {
        ControlState state = server.client().state();
        EngineStatus status = server.status();
        TreeSet<NodeId> silent = new TreeSet<>();
        for (NodeRecord record : state.nodes().values()) {
            if (!isReachable.test(record.process())) {
                silent.add(record.id());
            }
        }
        return Votes.without(state, status.voters(), node, silent)
                .map(voters -> server.changeVoters(status.voters(), voters, Set.of(node)))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException(
                                        node + " votes, and no other node could take its vote")));
    }
}
