package io.ashlar.metadata.healing;

import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.Isolation;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Sides;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the Raft leader, applies the voter changes that {@link Votes} plans and the leadership
 * transfers that {@link IsolatedLeader} asks for. Also removes a node from the Raft group. Owned by
 * one shard, except for {@link #remove}.
 */
public final class VoterLoop {
    private static final Logger LOG = LoggerFactory.getLogger(VoterLoop.class);

    private static final Duration TICK = Duration.ofMillis(250);

    /** Ticks between checks of the voters, long enough for a change to complete. */
    private static final int TICKS_PER_CHECK = 20;

    /**
     * Shorter than the silence that starts an election, so a failed leader is never a successor.
     */
    private static final Duration SUCCESSOR_SILENCE_MAX = Duration.ofMillis(750);

    private final Clock clock;
    private final Shard shard;
    private final MetadataServer server;
    private final NodeId self;
    private final Predicate<ProcessId> isReachable;
    private final BiPredicate<ProcessId, Duration> hasRespondedWithin;
    private final BooleanSupplier isIsolated;
    private final Supplier<Links> links;
    private final Supplier<Sides> sides;
    private final Downtime silence = new Downtime();
    private final IsolatedLeader isolated;
    private final IsolatedLeader worse;
    private int ticks;
    private boolean wasLeader;
    private boolean ended;
    private boolean isChangePending;

    /**
     * @param isReachable whether a process has responded recently
     * @param hasRespondedWithin the same, within a given time, unless it stays isolated
     * @param isIsolated whether other nodes' requests would not reach this node. They soon take
     *     over its roles, and need a leader that receives their requests by then
     * @param links the broken links between nodes
     */
    public VoterLoop(
            Clock clock,
            Shard shard,
            MetadataServer server,
            NodeId self,
            Predicate<ProcessId> isReachable,
            BiPredicate<ProcessId, Duration> hasRespondedWithin,
            BooleanSupplier isIsolated,
            Supplier<Links> links,
            Supplier<Sides> sides) {
        this.sides = sides;
        this.clock = clock;
        this.shard = shard;
        this.server = server;
        this.self = self;
        this.isReachable = isReachable;
        this.hasRespondedWithin = hasRespondedWithin;
        this.isIsolated = isIsolated;
        this.links = links;
        this.isolated = new IsolatedLeader(self);
        this.worse = new IsolatedLeader(self);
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
        var choice = new LeaderChoice(isLeader ? sides.get() : Sides.NONE, links.get());
        transferIfIsolated(isLeader, choice);
        transferIfWorse(isLeader, choice);
        if (++ticks % TICKS_PER_CHECK == 0 && isLeader) {
            checkVoters();
        }
        shard.schedule(TICK.toNanos(), this::tick);
    }

    private void transferIfIsolated(boolean isLeader, LeaderChoice choice) {
        if (isChangePending) {
            return;
        }
        boolean isDeaf = isIsolated.getAsBoolean();
        isolated.check(
                        choice.forIsolated(server.client().voters()),
                        isLeader,
                        isDeaf,
                        clock.nanos())
                .ifPresent(to -> {
                    LOG.warn(
                            "{} is the Raft leader but a majority of the voters does not reach it, and transfers leadership to {}; check the network towards this node",
                            self,
                            to);
                    await("the hand-over to " + to, server.transferLeadership(to));
                });
    }

    private void transferIfWorse(boolean isLeader, LeaderChoice choice) {
        if (isChangePending) {
            return;
        }
        List<NodeId> successors =
                isLeader
                        ? choice.betterThan(self, server.client().voters()).stream()
                                .filter(this::canLead)
                                .toList()
                        : List.of();
        worse.checkSuccessors(successors, isLeader, choice.links(), clock.nanos())
                .ifPresent(to -> {
                    if (choice.links().isSlow(self) || !choice.links().missing(self).isEmpty()) {
                        LOG.warn(
                                "{} is the Raft leader, but is {}; it transfers leadership to {}",
                                self,
                                choice.links().describe(self),
                                to);
                    } else {
                        LOG.info(
                                "{} transfers the Raft leadership to {}, which the layout prefers",
                                self,
                                to);
                    }
                    await("the hand-over to " + to, server.transferLeadership(to));
                });
    }

    /**
     * A dead node has no broken links, and a transfer to it blocks all changes until it times out.
     */
    private boolean canLead(NodeId voter) {
        NodeRecord node = server.client().state().nodes().get(voter);
        return node != null
                && hasRespondedWithin.test(node.process(), SUCCESSOR_SILENCE_MAX)
                && server.client().isFollowing(voter);
    }

    private void checkVoters() {
        ControlState state = server.client().state();
        Downtime.Absent absent =
                silence.update(
                        state,
                        process ->
                                isReachable.test(process)
                                        && server.client().isFollowing(process.node()),
                        clock.nanos());
        List<Voter> voters = server.status().voters();
        if (isChangePending
                || voters.isEmpty()
                || Isolation.isIsolated(server.client(), self, isReachable)) {
            return;
        }
        switch (Votes.next(state, voters, self, absent)) {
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
        ControlState state = server.client().state();
        EngineStatus status = server.status();
        TreeSet<NodeId> silent = new TreeSet<>();
        for (NodeRecord record : state.nodes().values()) {
            if (!isReachable.test(record.process()) && !record.id().equals(self)) {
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
