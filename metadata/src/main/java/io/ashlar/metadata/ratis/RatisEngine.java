package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.ConsensusEngine;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.metadata.engine.LogStall;
import io.ashlar.metadata.engine.ReplicatedStateMachine;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.ratis.links.LinkProbes;
import io.ashlar.metadata.ratis.server.SilentPeers;
import io.ashlar.metadata.ratis.server.StaleLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consensus engine, built on Apache Ratis. The leader proposes entries locally; other nodes
 * forward them. A read barrier is a linearizable read of this very node: Ratis fetches the read
 * index from the leader, whom a majority confirms ({@code LeadershipCheck}), and waits until it is
 * applied here.
 *
 * <p>Requests and their results pass through {@link RatisCalls}, so the state machine and callbacks
 * may call this engine from any thread.
 *
 * <p>Ratis may close itself and leave the process running; every known case leads to {@link Halt},
 * and a watchdog detects others. When this node gains or loses its vote, Ratis is restarted
 * in-process ({@link RatisRun}).
 */
public final class RatisEngine implements ConsensusEngine {
    /** Longest record of the log: an entry and what Ratis adds. */
    static final int RECORD_BYTES_MAX = 4 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(RatisEngine.class);
    private static final long WATCHDOG_MILLIS = 500;

    /** How often a follower checks its leader's silence. */
    private static final long ELECTION_CHECK_MILLIS = 100;

    /** Retry interval of a new node's request to join. */
    private static final long JOIN_MILLIS = 2_000;

    /** The leader accepts no commands during a transfer. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(20);

    /** Consecutive checks that must find Ratis in the wrong role before it is restarted. */
    private static final int WRONG_ROLE_CHECKS = 2;

    private final EngineConfig config;
    private final RaftDirectory directory;
    private final RaftProperties properties;
    private final ReplicatedStateMachine machine;
    private final Halt halt;
    private final RaftGroupId groupId;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final ScheduledExecutorService watchdog =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("metadata-watchdog").factory());

    private final StaleLog staleLog = new StaleLog();
    private final SilentPeers silent = new SilentPeers();
    private final RatisCalls calls = new RatisCalls();
    private final PeerAddresses addresses;
    private final LinkProbes probes;
    private final Join join;

    private volatile RatisRun run;
    private volatile @Nullable Voters voters;
    private int wrongRoleChecks;

    private record Voters(RaftConfiguration of, List<NodeId> nodes) {}

    private RatisEngine(
            EngineConfig config,
            RaftDirectory directory,
            RaftDirectory.Use use,
            RaftProperties properties,
            ReplicatedStateMachine machine,
            Halt halt)
            throws IOException {
        this.config = config;
        this.directory = directory;
        this.properties = properties;
        this.machine = machine;
        this.halt = halt;
        this.groupId = RaftGroupId.valueOf(config.clusterId());
        this.addresses =
                new PeerAddresses(
                        config,
                        new PeerQueries(config, properties),
                        this::reconnect,
                        this::onPeerInfo);
        this.probes = new LinkProbes(addresses::addressOf, this::reconnect);
        this.join = new Join(config, directory.current());
        this.run =
                RatisRun.start(
                        config,
                        use,
                        properties,
                        machine,
                        -1,
                        addresses::addressOf,
                        staleLog,
                        silent,
                        new Ends());
    }

    /** Ratis calls these on its own threads; the watchdog reacts. */
    private final class Ends implements RatisRun.Ends {
        @Override
        public void failed(String reason) {
            halt.now(reason);
        }

        @Override
        public void closed(String reason) {
            onWatchdog(() -> afterClose(reason));
        }
    }

    private void onWatchdog(Runnable task) {
        try {
            watchdog.execute(task);
        } catch (RejectedExecutionException _) {
            // The engine is closed.
        }
    }

    @Override
    public void useHeartbeats(Predicate<NodeId> isSilent, Supplier<FailoverTimers> timers) {
        silent.use(peer -> isSilent.test(Peers.node(peer)), timers);
    }

    @Override
    public void follow() {
        watchdog.scheduleWithFixedDelay(
                () -> join.attempt(run.leaders()), 0, JOIN_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the engine; the state machine has its newest snapshot when this returns, and the rest
     * of the log soon after it reaches a leader.
     *
     * @throws EngineException if it must not start, with what to do
     */
    public static RatisEngine start(EngineConfig config, ReplicatedStateMachine machine) {
        RaftAddresses.all();
        Halt halt = new Halt(config);
        RaftDirectory directory = new RaftDirectory(config);
        try {
            RaftDirectory.Use use = directory.open();
            if (use == RaftDirectory.Use.RECOVER) {
                LogTail.prepareForStart(directory.current());
            }
            RaftProperties properties = RatisProperties.of(config, directory);
            if (use != RaftDirectory.Use.RECOVER) {
                FirstStart.check(config, properties, use);
            }
            DuplicateCheck.run(config, new PeerQueries(config, properties), directory.current());
            directory.claim(use);
            RatisEngine engine = new RatisEngine(config, directory, use, properties, machine, halt);
            engine.begin();
            return engine;
        } catch (IOException | RuntimeException e) {
            halt.expect();
            closeQuietly(directory);
            if (e instanceof EngineException known) {
                throw known;
            }
            throw new EngineException(
                    "metadata of "
                            + config.node()
                            + " cannot start in "
                            + config.directory()
                            + ": "
                            + rootCause(e),
                    e);
        }
    }

    private void begin() throws IOException {
        boolean complete = false;
        try {
            directory.confirm();
            complete = true;
        } finally {
            if (!complete) {
                watchdog.shutdownNow();
                calls.close();
                run.close();
            }
        }
        watchdog.scheduleWithFixedDelay(
                this::watch, WATCHDOG_MILLIS, WATCHDOG_MILLIS, TimeUnit.MILLISECONDS);
        watchdog.scheduleWithFixedDelay(
                this::checkLeader,
                ELECTION_CHECK_MILLIS,
                ELECTION_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** An exception would cancel the schedule. */
    private void checkLeader() {
        try {
            run.checkLeader();
            run.logSampler().sample();
        } catch (RuntimeException e) {
            LOG.debug("looking for the leader", e);
        }
    }

    @Override
    public CompletableFuture<Void> propose(byte[] entry, Duration timeout) {
        Message message = Message.valueOf(UnsafeByteOperations.unsafeWrap(entry));
        return calls.submit(
                () -> {
                    RatisRun present = run;
                    return present.division().getInfo().isLeaderReady()
                            ? submit(RaftClientRequest.writeRequestType(), message, timeout)
                            : present.leaders().send(message, timeout);
                },
                timeout);
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        RatisCalls.Call<Void> read =
                () -> submit(RaftClientRequest.readRequestType(), Message.EMPTY, timeout);
        return calls.submit(() -> run.confirmLeadership(), timeout)
                .thenCompose(_ -> calls.submit(read, timeout))
                .thenRun(() -> run.checkLeaderHasReplayed());
    }

    @Override
    public CompletableFuture<Void> changeVoters(
            List<Voter> expected, List<Voter> voters, Set<NodeId> leaving) {
        return calls.submit(
                () -> run.leaders().changeVoters(expected, voters, leaving, ADMIN_TIMEOUT),
                ADMIN_TIMEOUT.multipliedBy(2)); // it retries if the listeners change meanwhile
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        return calls.submit(
                () -> run.transferLeadership(Peers.id(to), TRANSFER_TIMEOUT), TRANSFER_TIMEOUT);
    }

    /** Bypasses {@link #calls}, whose thread may be the one that is stuck. */
    @Override
    public void stepDown() {
        onWatchdog(() -> run.stepDown(TRANSFER_TIMEOUT));
    }

    @Override
    public void ping(Runnable pong) {
        calls.ping(pong);
    }

    @Override
    public CompletableFuture<Long> snapshotNow() {
        SnapshotManagementRequest request =
                SnapshotManagementRequest.newCreate(
                        clientId,
                        Peers.id(config.node()),
                        groupId,
                        nextCallId.getAndIncrement(),
                        ADMIN_TIMEOUT.toMillis(),
                        0);
        return calls.submit(
                () ->
                        run.server()
                                .snapshotManagementAsync(request)
                                .thenApply(reply -> successful(reply).getLogIndex()),
                ADMIN_TIMEOUT);
    }

    @Override
    public EngineStatus status() {
        return Statuses.of(run.division(), config.timing().electionMax(), staleLog.isStale());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a configuration is immutable
    public List<NodeId> voters() {
        RaftConfiguration conf = run.division().getRaftConf();
        Voters known = voters;
        if (known == null || known.of != conf) {
            known =
                    new Voters(
                            conf,
                            Peers.fromRatis(conf.getCurrentPeers()).stream()
                                    .map(Voter::node)
                                    .toList());
            voters = known;
        }
        return known.nodes;
    }

    @Override
    public boolean isCaughtUpLeader() {
        return run.isCaughtUpLeader();
    }

    @Override
    public boolean isStale() {
        return staleLog.isStale();
    }

    @Override
    public void onRegistered(Map<NodeId, String> raftAddresses) {
        onWatchdog(() -> addresses.onRegistered(raftAddresses));
    }

    @Override
    public LeaderContact leaderContact() {
        return Statuses.leaderContact(run.division(), probes::isDown);
    }

    @Override
    public LogStall logStall() {
        return run.logSampler().stall();
    }

    @Override
    public void handOverLeadership(NodeId to) {
        onWatchdog(() -> run.handOver(Peers.id(to), TRANSFER_TIMEOUT));
    }

    @Override
    public boolean isFollowing(NodeId node) {
        return Statuses.isFollowing(run.division(), config.timing().electionMax(), node);
    }

    @Override
    public void close() {
        if (halt.expect()) {
            return;
        }
        watchdog.shutdownNow();
        probes.close();
        calls.close();
        synchronized (this) {
            run.close();
            closeQuietly(directory);
        }
    }

    private static void closeQuietly(RaftDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            LOG.warn("closing the directory of the consensus engine", e);
        }
    }

    private RaftClientRequest request(
            RaftClientRequest.Type type, Message message, Duration timeout) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(Peers.id(config.node()))
                .setGroupId(groupId)
                .setCallId(nextCallId.getAndIncrement())
                .setMessage(message)
                .setType(type)
                .setTimeoutMs(timeout.toMillis())
                .build();
    }

    private CompletableFuture<Void> submit(
            RaftClientRequest.Type type, Message message, Duration timeout) throws IOException {
        return run.server()
                .submitClientRequestAsync(request(type, message, timeout))
                .thenAccept(RatisEngine::successful);
    }

    static RaftClientReply successful(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw failure(reply, null);
        }
        return reply;
    }

    static EngineException failure(@Nullable RaftClientReply reply, @Nullable Throwable error) {
        Throwable thrown = error instanceof CompletionException ? error.getCause() : error;
        if (thrown instanceof EngineException known) {
            return known;
        }
        Throwable cause = error != null ? error : reply == null ? null : reply.getException();
        return new EngineException(cause == null ? "no answer" : rootCause(cause));
    }

    /** An exception would cancel the schedule. */
    private void watch() {
        try {
            watch(run);
        } catch (RuntimeException e) {
            LOG.warn("checking the consensus engine", e);
        }
    }

    private void watch(RatisRun present) {
        if (present.isClosed()) {
            afterClose("the consensus engine is closed");
            return;
        }
        present.resumeElections();
        present.repairLeader(TRANSFER_TIMEOUT);
        checkPeers(present);
        // Without a leader, the configuration that gives the vote may never be known as committed.
        boolean hasWrongRole =
                present.hasWrongRole() || (present.withholdsVote() && !status().isInTouch());
        wrongRoleChecks = hasWrongRole ? wrongRoleChecks + 1 : 0;
        if (wrongRoleChecks >= WRONG_ROLE_CHECKS) {
            restart(
                    present.isVoter()
                            ? "it has been given a vote"
                            : "it follows without a vote from now on");
        } else if (join.isComplete()) {
            checkProgress(present);
        }
    }

    private void checkProgress(RatisRun present) {
        long committed = present.division().getRaftLog().getLastCommittedIndex();
        switch (staleLog.check(committed)) {
            case NONE -> {}
            case RECONNECT -> {
                LOG.warn(
                        "the Raft log of {} is stuck at index {} while the cluster commits"
                                + " entries; check its metadata disk, and that the leader reaches {}",
                        config.node(),
                        committed,
                        config.raftAddress());
                present.peersInUse().forEach(this::reconnect);
            }
            case RESTART -> {
                // Closing waits for the state machine, which may be stuck.
                if (present.division().getInfo().getLastAppliedIndex() >= committed) {
                    restart("its log is stale");
                }
            }
        }
    }

    /** For tests. */
    RatisRun run() {
        return run;
    }

    /** Replaces the connections to a peer that has moved or is reachable again. */
    private void reconnect(NodeId node) {
        LOG.info("{} reconnects to {}", config.node(), node);
        run.reconnect(Peers.id(node));
    }

    /** A removed or partitioned node receives no log entries, so it must query its peers. */
    private void onPeerInfo(GroupInfoReply info) {
        if (Statuses.hasLeader(info.getRoleInfoProto(), config.timing().electionMax())) {
            staleLog.report(info.getLogInfoProto().getCommitted().getIndex());
        }
        if (join.isComplete()
                && FirstStart.showsRemoval(info, config.node(), run.division().getRaftConf())) {
            haltAsRemoved();
        }
    }

    private void haltAsRemoved() {
        halt.now(
                config.node()
                        + " was removed from the cluster; to add it again, empty its metadata and"
                        + " data directories first");
    }

    /** An exception would cancel the schedule, and Ratis has no role while it starts. */
    private void checkPeers(RatisRun present) {
        try {
            addresses.onConfiguration(present.division().getRaftConf());
            probes.watch(present.peers(), present.peersInUse());
            if (status().isInTouch()) {
                addresses.onInTouch();
            } else {
                addresses.onOutOfTouch(present.division().getRaftConf());
            }
        } catch (RuntimeException e) {
            LOG.debug("looking for the other nodes", e);
        }
    }

    /**
     * Ratis closes a server that starts an election without being a voter. That happens to a
     * listener, according to its own log, and to a node that lost its vote while it was down,
     * according to its peers. Both restart as listeners; any other cause halts the process.
     */
    private void afterClose(String reason) {
        RatisRun present = run;
        if (!present.isClosed()) {
            return; // the report concerns an earlier run
        }
        if (!join.isComplete()) {
            restart(reason + ", and it has not joined yet");
            return;
        }
        boolean hadVote = present.isVoter();
        boolean goesOn =
                hadVote
                        ? FirstStart.isListenerTo(
                                config, properties, present.division().getRaftConf().getAllPeers())
                        : present.isListener();
        if (!goesOn && FirstStart.isRemoved(config, properties, present.division().getRaftConf())) {
            haltAsRemoved();
            return;
        }
        if (!goesOn) {
            halt.now(
                    reason
                            + "; if the node was removed from the cluster, empty its directories"
                            + " before it joins again");
            return;
        }
        restart(reason + ", and it has no vote");
        if (hadVote) {
            try {
                run.pauseElections();
            } catch (IOException | RuntimeException e) {
                halt.now("its elections cannot be paused: " + rootCause(e));
            }
        }
    }

    /** Restarts Ratis in this process; pending callers retry. */
    private synchronized void restart(String why) {
        if (halt.isExpected()) {
            return;
        }
        LOG.info("{} restarts its Raft engine: {}", config.node(), why);
        wrongRoleChecks = 0;
        RatisRun former = run;
        former.close();
        try {
            LogTail.prepareForStart(directory.current());
            run =
                    RatisRun.start(
                            config,
                            RaftDirectory.Use.RECOVER,
                            properties,
                            machine,
                            former.applied(),
                            addresses::addressOf,
                            staleLog,
                            silent,
                            new Ends());
        } catch (IOException | RuntimeException e) {
            halt.now("the consensus engine cannot be started again: " + rootCause(e));
        }
    }

    static String rootCause(Throwable error) {
        Throwable cause = error;
        for (int depth = 0; depth < 10 && cause.getCause() != null; depth++) {
            cause = cause.getCause();
        }
        String message = cause.getMessage();
        return cause.getClass().getSimpleName() + (message == null ? "" : ": " + message);
    }

    /** The leader known to Ratis. */
    static Optional<NodeId> leaderOf(RaftServer.Division division) {
        return Optional.ofNullable(division.getInfo().getLeaderId()).map(Peers::node);
    }
}
