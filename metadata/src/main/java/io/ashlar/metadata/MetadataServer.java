package io.ashlar.metadata;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.time.Scheduler;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.ConsensusEngine;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.metadata.engine.LocalEngine;
import io.ashlar.metadata.engine.LogStall;
import io.ashlar.metadata.engine.ReplicatedStateMachine;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.failover.TimerChoice;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.ratis.RatisEngine;
import io.ashlar.metadata.replica.ControlReplica;
import io.ashlar.metadata.replica.HistoryFile;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.submission.ReadBarriers;
import io.ashlar.metadata.submission.Submissions;
import io.ashlar.metadata.submission.Watchers;
import io.ashlar.metadata.wire.EntryCodec;
import io.ashlar.metadata.wire.StateExportCodec;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the control plane: its replica of the control state, kept by the consensus
 * engine, and the client by which the rest of the node reads and changes it.
 */
public final class MetadataServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataServer.class);

    private final ControlReplica replica = new ControlReplica();
    private final Watchers watchers = new Watchers();
    private final Optional<HistoryFile> history;
    private final ScheduledThreadPoolExecutor timer;
    private final ConsensusEngine engine;
    private final Submissions submissions;
    private final Client client = new Client();
    private final ReadBarriers barriers;
    private volatile @Nullable Submissions listening;
    private volatile Optional<String> snapshotProblem = Optional.empty();

    /** The nodes whose addresses the engine knows. */
    private volatile @Nullable SortedMap<NodeId, NodeRecord> knownNodes;

    /**
     * Starts the server. The state is that of the newest snapshot at first; a {@link
     * MetadataClient#readBarrier} says when it has caught up.
     *
     * @throws io.ashlar.metadata.engine.EngineException if it must not start: the directory belongs
     *     to another cluster or node, is empty where it must not be, or is damaged, or the node is
     *     already running elsewhere. The message says what to do
     */
    public static MetadataServer start(MetadataConfig config) {
        return start(config, 0);
    }

    /**
     * Starts the server in a given {@linkplain io.ashlar.metadata.engine.Generation generation} of
     * the cluster.
     */
    public static MetadataServer start(MetadataConfig config, long generation) {
        return new MetadataServer(
                config.timing(),
                Optional.of(config.directory()),
                (machine, membership) ->
                        RatisEngine.start(config.engine(generation, membership), machine));
    }

    /** Starts a control plane that exists only in this process's memory, for a scratch cluster. */
    public static MetadataServer startLocal(NodeId leader) {
        return new MetadataServer(
                MetadataConfig.Timing.DEFAULT,
                Optional.empty(),
                (machine, _) -> new LocalEngine(leader, machine));
    }

    private MetadataServer(
            MetadataConfig.Timing timing,
            Optional<Path> directory,
            BiFunction<ReplicatedStateMachine, Membership, ConsensusEngine> startEngine) {
        history = directory.map(HistoryFile::new);
        timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("metadata-timer").factory());
        timer.setRemoveOnCancelPolicy(true);

        boolean started = false;
        try {
            engine = startEngine.apply(new Machine(), this::refusal);
            started = true;
        } finally {
            if (!started) {
                timer.shutdownNow();
            }
        }
        submissions =
                new Submissions(
                        UUID.randomUUID(),
                        engine,
                        watchers::state,
                        this::later,
                        timing.commandTimeout());
        barriers =
                new ReadBarriers(engine::readBarrier, () -> watchers.state().index(), this::later);
        listening = submissions;
        updateAddresses();
    }

    /** Called by the engine's threads, also before the constructor has returned. */
    private Optional<String> refusal(NodeIdentity peer) {
        return NodeAdmission.raftRefusal(watchers.state(), this::leaderInTouch, peer);
    }

    private Optional<NodeId> leaderInTouch() {
        return listening == null
                ? Optional.empty()
                : Optional.of(status())
                        .filter(EngineStatus::isInTouch)
                        .flatMap(EngineStatus::leader);
    }

    /** Passes the newest state's Raft addresses to the engine if they may have changed. */
    private void updateAddresses() {
        SortedMap<NodeId, NodeRecord> nodes = watchers.state().nodes();
        if (nodes == knownNodes) {
            return;
        }
        knownNodes = nodes;
        TreeMap<NodeId, String> addresses = new TreeMap<>();
        nodes.forEach((id, node) -> addresses.put(id, node.addresses().raft()));
        engine.onRegistered(addresses);
    }

    private static boolean hasMovedNode(ControlState before, ControlState after) {
        for (NodeRecord node : after.nodes().values()) {
            NodeRecord former = before.nodes().get(node.id());
            if (former != null && !former.addresses().raft().equals(node.addresses().raft())) {
                return true;
            }
        }
        return false;
    }

    /**
     * A changed address must be in a snapshot: after all nodes restart, the log is replayed only
     * once they have reached each other.
     */
    private void snapshotAddresses() {
        engine.snapshotNow()
                .exceptionally(error -> {
                    LOG.info("addresses are not in a snapshot yet: {}", error.toString());
                    return -1L;
                });
    }

    /** This node's access to the control state; the same object each time. */
    public MetadataClient client() {
        return client;
    }

    public EngineStatus status() {
        return engine.status();
    }

    /**
     * Why the last attempt to take a snapshot failed, so that the log is kept; empty if it did not.
     */
    public Optional<String> snapshotProblem() {
        return snapshotProblem;
    }

    /** Whether the view has stalled while the cluster advances. */
    public boolean isStale() {
        return engine.isStale();
    }

    /**
     * Replaces the voters, adding, removing or replacing one at a time. An added node must be
     * running as a listener, or have an empty directory.
     *
     * @param expected the present voters, as {@link #status} gives them
     * @param leaving nodes to remove as listeners too
     */
    public CompletableFuture<Void> changeVoters(
            List<Voter> expected, List<Voter> voters, Set<NodeId> leaving) {
        return engine.changeVoters(expected, voters, leaving);
    }

    /** Joins as a non-voting listener; call once, on a node that has no vote. */
    public void follow() {
        engine.follow();
    }

    /** Asks the leader to hand over; for administration. */
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        return engine.transferLeadership(to);
    }

    /** Steps down if this node is the leader and not the only voter. Does not block. */
    public void stepDown() {
        engine.stepDown();
    }

    /** Runs {@code pong} after a pass through every thread that a command or barrier needs. */
    public void ping(Runnable pong) {
        timer.execute(() -> engine.ping(pong));
    }

    /** Writes a snapshot of this node's replica now; completes with its log index. */
    public CompletableFuture<Long> snapshotNow() {
        return engine.snapshotNow();
    }

    /** Commands that wait get an unknown outcome, and barriers fail. */
    @Override
    public void close() {
        submissions.close();
        engine.close();
        timer.shutdownNow();
        barriers.close();
    }

    /**
     * The engine's state machine. Its thread applies entries; other threads see only published
     * states.
     */
    private final class Machine implements ReplicatedStateMachine {
        /** Held back, because a caller that gets an outcome expects it in the view. */
        private List<ControlReplica.Done> unpublished = new ArrayList<>();

        private boolean hasLoaded;
        private boolean hasMoved;

        @Override
        public void check(ByteBuffer entry) {
            EntryCodec.read(Unpooled.wrappedBuffer(entry));
        }

        @Override
        public void apply(long term, long index, ByteBuffer entry) {
            ControlState before = replica.state();
            unpublished.addAll(replica.apply(term, index, Unpooled.wrappedBuffer(entry)));
            hasMoved |= hasMovedNode(before, replica.state());
        }

        @Override
        public void publish() {
            history.ifPresent(this::record);
            watchers.publish(replica.state());
            List<ControlReplica.Done> done = unpublished;
            unpublished = new ArrayList<>();
            Submissions mine = listening;
            if (mine == null) {
                return;
            }
            mine.onApplied(done);
            if (hasLoaded) {
                hasLoaded = false;
                mine.onLoaded(replica::outcomeOf);
            }
            updateAddresses();
            if (hasMoved) {
                hasMoved = false;
                snapshotAddresses();
            }
        }

        /** No write is acknowledged under groups or volumes that this node could forget. */
        @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
        private void record(HistoryFile file) {
            ControlState former = watchers.state();
            ControlState next = replica.state();
            if (next.timeline().divergesFrom(file.stored())) {
                throw new EngineException(
                        "the cluster's history is not the one that this node has acted on; restart this node, which then prints the cause and the remedy");
            }
            try {
                file.advance(
                        next.timeline(),
                        next.placementGroups() != former.placementGroups()
                                || next.volumes() != former.volumes());
            } catch (IOException e) {
                throw new EngineException("its history cannot be stored: " + e, e);
            }
        }

        @Override
        public byte[] save() {
            try {
                byte[] snapshot = replica.save();
                snapshotProblem = Optional.empty();
                return snapshot;
            } catch (WireFormatException e) {
                snapshotProblem = Optional.of(String.valueOf(e.getMessage()));
                throw e;
            }
        }

        @Override
        public byte[] view() {
            ByteBuf out = Unpooled.buffer();
            StateExportCodec.writeState(out, watchers.state());
            return ByteBufUtil.getBytes(out);
        }

        @Override
        public void load(byte[] snapshot) {
            replica.load(snapshot);
            hasLoaded = listening != null;
        }
    }

    private final class Client implements MetadataClient {
        private final TimerChoice timerChoice = new TimerChoice(Scheduler.SYSTEM);

        @Override
        public TimerChoice timerChoice() {
            return timerChoice;
        }

        @Override
        public void useHeartbeats(Predicate<NodeId> isSilent) {
            engine.useHeartbeats(isSilent, this::timers);
        }

        @Override
        public ControlState state() {
            return watchers.state();
        }

        @Override
        public Runnable watch(Executor executor, Consumer<ControlState> listener) {
            return watchers.watch(executor, listener);
        }

        @Override
        public void submit(Command command, Executor executor, Consumer<Outcome> done) {
            submissions.submit(command, executor, done);
        }

        @Override
        public void readBarrier(Executor executor, Consumer<Long> done) {
            barriers.ask(executor, done);
        }

        @Override
        public boolean isInTouch() {
            return engine.status().isInTouch();
        }

        @Override
        public boolean isLeader() {
            return engine.isCaughtUpLeader();
        }

        @Override
        public LeaderContact leaderContact() {
            return engine.leaderContact();
        }

        @Override
        public LogStall logStall() {
            return engine.logStall();
        }

        @Override
        public void handOverLeadership(NodeId to) {
            engine.handOverLeadership(to);
        }

        @Override
        public boolean isFollowing(NodeId node) {
            return engine.isFollowing(node);
        }

        @Override
        public boolean hasMovableVote(NodeId node) {
            return voters().contains(node);
        }

        @Override
        public List<NodeId> voters() {
            return engine.voters();
        }
    }

    private void later(long millis, Runnable task) {
        try {
            timer.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The node is shutting down; close() fails all pending requests.
        }
    }
}
