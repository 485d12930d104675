package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.ReplicatedStateMachine;
import io.ashlar.metadata.ratis.server.Appenders;
import io.ashlar.metadata.ratis.server.ListenerOptions;
import io.ashlar.metadata.ratis.server.SilentPeers;
import io.ashlar.metadata.ratis.server.StaleLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of Ratis in this process, from start to close. An engine has one at a time, and starts
 * another when this node's role in the configuration changes, because Ratis 3.3 reads whether a
 * server votes only at startup. A server that joins as a listener still considers itself a
 * follower, starts an election when it has no leader, and closes itself when that is rejected.
 */
final class RatisRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisRun.class);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RatisStateMachine machine;
    private final LeaderClient leaders;
    private final Appenders appenders;
    private final LeaderRepair repair;
    private final LogSampler logSampler;
    private final AtomicBoolean isOver;
    private final EarlyElection election;
    private volatile long pausedAtConfiguration = -1;

    /** Callbacks for when Ratis stops by itself. */
    interface Ends {
        /** An entry, a snapshot or the log has caused an unrecoverable error. */
        void failed(String reason);

        /** It has closed itself. */
        void closed(String reason);
    }

    private RatisRun(
            RaftServer server,
            RaftServer.Division division,
            RatisStateMachine machine,
            LeaderClient leaders,
            Appenders appenders,
            StaleLog staleLog,
            AtomicBoolean isOver,
            EarlyElection election) {
        this.server = server;
        this.division = division;
        this.machine = machine;
        this.leaders = leaders;
        this.appenders = appenders;
        this.repair = new LeaderRepair(division, appenders);
        this.logSampler = new LogSampler(division, appenders, staleLog::committedElsewhere);
        this.isOver = isOver;
        this.election = election;
    }

    /**
     * Starts Ratis.
     *
     * @param applied log index up to which the state machine has applied in this process, -1 if
     *     nothing
     * @param addresses the Raft address of a node, for peers that ask
     * @param staleLog gets the commit indexes that leaders send
     * @param silent the peers that have stopped answering heartbeats
     * @param ends not called once {@link #close} has been called
     */
    static RatisRun start(
            EngineConfig config,
            RaftDirectory.Use use,
            RaftProperties properties,
            ReplicatedStateMachine machine,
            long applied,
            Function<NodeId, Optional<String>> addresses,
            StaleLog staleLog,
            SilentPeers silent,
            Ends ends)
            throws IOException {
        AtomicBoolean isOver = new AtomicBoolean();
        Appenders appenders = new Appenders();
        RatisStateMachine adapter =
                new RatisStateMachine(
                        machine,
                        applied,
                        addresses,
                        appenders::onCommitted,
                        unless(isOver, ends::failed),
                        unless(isOver, ends::closed));
        RaftServer server =
                build(
                        config,
                        use,
                        properties,
                        adapter,
                        silent.addTo(
                                staleLog.addTo(
                                        appenders.addTo(
                                                ListenerOptions.addTo(
                                                        RaftTls.parameters(config))))));
        boolean complete = false;
        try {
            RaftServer.Division division =
                    server.getDivision(RaftGroupId.valueOf(config.clusterId()));
            adapter.useLogOf(division);
            server.start();
            NewVoter.startAsFollower(division);
            LeaderClient leaders =
                    new LeaderClient(properties, RaftTls.parameters(config), division);
            complete = true;
            return new RatisRun(
                    server,
                    division,
                    adapter,
                    leaders,
                    appenders,
                    staleLog,
                    isOver,
                    new EarlyElection(server, division, config.timing().electionMin(), silent));
        } finally {
            if (!complete) {
                isOver.set(true);
                closeQuietly(server);
            }
        }
    }

    private static Consumer<String> unless(AtomicBoolean isOver, Consumer<String> told) {
        return reason -> {
            if (!isOver.get()) {
                told.accept(reason);
            }
        };
    }

    private static RaftServer build(
            EngineConfig config,
            RaftDirectory.Use use,
            RaftProperties properties,
            RatisStateMachine machine,
            Parameters parameters)
            throws IOException {
        RaftGroupId groupId = RaftGroupId.valueOf(config.clusterId());
        boolean isFirstVoter = use == RaftDirectory.Use.FORMAT_AS_VOTER;
        return RaftServer.newBuilder()
                .setServerId(Peers.id(config.node()))
                .setGroup(
                        isFirstVoter
                                ? RaftGroup.valueOf(groupId, Peers.toRatis(config.voters()))
                                : RaftGroup.valueOf(groupId))
                .setOption(
                        use == RaftDirectory.Use.RECOVER
                                ? StartupOption.RECOVER
                                : StartupOption.FORMAT)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(machine)
                .build();
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() {
        return division;
    }

    Appenders appenders() {
        return appenders;
    }

    LeaderClient leaders() {
        return leaders;
    }

    /** Completes when this node may read as the leader, if it is; see {@code LeadershipCheck}. */
    CompletableFuture<Void> confirmLeadership() {
        return appenders.lead().confirm(division);
    }

    /** Log index up to which the state machine has applied; meaningful after {@link #close}. */
    long applied() {
        return machine.applied();
    }

    boolean isCaughtUpLeader() {
        return division.getInfo().isAlive()
                && division.getInfo().isLeader()
                && machine.publishedTerm() == division.getInfo().getCurrentTerm();
    }

    /**
     * Ratis lets the only voter serve a read index before it has committed an entry of its term.
     */
    void checkLeaderHasReplayed() {
        if (division.getInfo().isLeader() && !isCaughtUpLeader()) {
            throw new EngineException("this node is still replaying its log");
        }
    }

    boolean isClosed() {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
    }

    /** Whether the newest configuration in this node's log names it, and with a vote. */
    boolean isVoter() {
        return division.getRaftConf().getPeer(self(), RaftPeerRole.FOLLOWER) != null;
    }

    /** Whether the newest configuration in this node's log lists it as a listener. */
    boolean isListener() {
        return !isVoter() && division.getRaftConf().getPeer(self(), RaftPeerRole.LISTENER) != null;
    }

    /** Whether Ratis runs in another role than the committed configuration gives this node. */
    boolean hasWrongRole() {
        RaftConfiguration conf = division.getRaftConf();
        if (!conf.getPreviousPeers().isEmpty()
                || conf.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex()) {
            return false;
        }
        RaftPeerRole role = division.getInfo().getCurrentRole();
        return role == RaftPeerRole.LISTENER ? isVoter() : isListener();
    }

    /** Whether this node runs as a listener, although its log gives it a vote. */
    boolean withholdsVote() {
        return division.getInfo().getCurrentRole() == RaftPeerRole.LISTENER
                && NewVoter.isNamed(division);
    }

    private RaftPeerId self() {
        return server.getId();
    }

    /**
     * Suppresses elections until a newer configuration arrives: a leader has removed this node's
     * vote, which its own log does not show yet.
     */
    void pauseElections() throws IOException {
        pausedAtConfiguration = division.getRaftConf().getLogEntryIndex();
        server.leaderElectionManagement(
                LeaderElectionManagementRequest.newPause(
                        ClientId.randomId(), self(), groupId(), 0));
    }

    /**
     * Transfers leadership. The leader calls itself directly, since it may be unreachable over the
     * network.
     */
    CompletableFuture<Void> transferLeadership(RaftPeerId to, Duration timeout) throws IOException {
        return division.getInfo().isLeaderReady()
                ? server.transferLeadershipAsync(transfer(to, timeout))
                        .thenAccept(RatisEngine::successful)
                : leaders.transferLeadership(to, timeout);
    }

    /**
     * Steps down if there is another voter. Unlike a transfer, this also works for a leader that
     * has not applied the first entry of its term.
     */
    void stepDown(Duration timeout) {
        if (division.getInfo().isLeader() && division.getRaftConf().getCurrentPeers().size() > 1) {
            endTerm(timeout);
        }
    }

    /** Runs a {@link LeaderRepair} check. Even the only voter steps down; it is elected again. */
    void repairLeader(Duration timeout) {
        repair.check()
                .ifPresent(defect -> {
                    LOG.warn("{} steps down as the Raft leader: {}", self(), defect);
                    endTerm(timeout);
                });
    }

    LogSampler logSampler() {
        return logSampler;
    }

    /**
     * Starts a transfer if this node leads, and does not wait for it. Steps down if it fails while
     * the log still stalls; Ratis refuses it before the leader's first commit, and during a change
     * of the configuration.
     */
    void handOver(RaftPeerId to, Duration timeout) {
        try {
            var _ =
                    server.transferLeadershipAsync(transfer(to, timeout))
                            .whenCompleteAsync(
                                    (reply, failure) -> {
                                        if ((failure != null || !reply.isSuccess())
                                                && logSampler.stall().successor().isPresent()) {
                                            stepDown(timeout);
                                        }
                                    },
                                    Thread::startVirtualThread);
        } catch (IOException e) {
            LOG.warn("{} cannot transfer the leadership: {}", self(), e.toString());
        }
    }

    private void endTerm(Duration timeout) {
        try {
            server.transferLeadershipAsync(transfer(null, timeout));
        } catch (IOException e) {
            LOG.warn("{} cannot step down: {}", self(), e.toString());
        }
    }

    private TransferLeadershipRequest transfer(@Nullable RaftPeerId to, Duration timeout) {
        return new TransferLeadershipRequest(
                ClientId.randomId(), self(), groupId(), 0, to, timeout.toMillis());
    }

    /** The other voters and listeners. */
    Set<NodeId> peers() {
        return others(Peers.members(division.getRaftConf()));
    }

    /** The peers that this node sends requests to: all as the leader, else those that may lead. */
    Set<NodeId> peersInUse() {
        if (division.getInfo().isLeader()) {
            return peers();
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        boolean isVoter = isVoter();
        return others(
                division.getRaftConf().getAllPeers().stream()
                        .filter(voter -> isVoter || voter.getId().equals(leader))
                        .toList());
    }

    private Set<NodeId> others(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(self()))
                .map(Peers::node)
                .collect(Collectors.toSet());
    }

    /** Fails the calls in flight to a peer; the next ones use new connections. Does not block. */
    void reconnect(RaftPeerId peer) {
        IOException reason = new IOException("reconnecting to " + peer);
        abortive(() -> server.getServerRpc().handleException(peer, reason, true));
        abortive(() -> leaders.reconnect(peer, reason));
    }

    /** Ratis lets the calls on a closing channel run for 3 s, unless its thread is interrupted. */
    private static void abortive(Runnable close) {
        Thread.ofVirtual()
                .name("metadata-reconnect")
                .start(() -> {
                    Thread.currentThread().interrupt();
                    close.run();
                });
    }

    /** Switches to a new leader if there is one, and starts an early election if it is due. */
    void checkLeader() {
        leaders.followLeader();
        if (pausedAtConfiguration < 0 && !isClosed() && isVoter()) {
            election.check();
        }
    }

    /** Ends the pause if a newer configuration has given it a vote again. */
    void resumeElections() {
        if (pausedAtConfiguration < 0
                || division.getRaftConf().getLogEntryIndex() <= pausedAtConfiguration
                || !isVoter()) {
            return;
        }
        pausedAtConfiguration = -1;
        try {
            server.leaderElectionManagement(
                    LeaderElectionManagementRequest.newResume(
                            ClientId.randomId(), self(), groupId(), 0));
        } catch (IOException e) {
            LOG.warn("elections stay paused", e);
        }
    }

    private RaftGroupId groupId() {
        return division.getMemberId().getGroupId();
    }

    /** Stops Ratis; the state machine gets no calls after this returns. */
    @Override
    public void close() {
        isOver.set(true);
        leaders.close();
        closeQuietly(server);
    }

    private static void closeQuietly(RaftServer server) {
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("closing the consensus engine", e);
        }
    }
}
