package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.engine.ReplicatedStateMachine;
import io.ashlar.metadata.ratis.server.FlushIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis's view of our state machine: entries, snapshots and life cycle. The updater thread of Ratis
 * applies, saves and loads; so none of these overlap.
 */
final class RatisStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

    /** Once a snapshot is due, Ratis asks for one after every entry. */
    static final int SAVE_RETRY_ENTRIES = 500;

    private final ReplicatedStateMachine machine;
    private final Function<NodeId, Optional<String>> addresses;
    private final Runnable committed;
    private final ApplyBatches batches;
    private volatile LongSupplier commitIndex = () -> RaftLog.INVALID_LOG_INDEX;
    private volatile LongConsumer truncations = _ -> {};
    private final Consumer<String> failed;
    private final Consumer<String> closed;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    /** While there is none, the storage lists its directory on each query: at every heartbeat. */
    private volatile boolean mayHaveSnapshot = true;

    private final ReceivedSnapshots.Disk disk;
    private @Nullable ReceivedSnapshots received;

    /** The last index applied to our state machine, which may be ahead of Ratis's. */
    private volatile long applied;

    /** After a failed attempt to save the state, the log index of the next. */
    private long nextSaveIndex;

    /**
     * @param applied the last index that an earlier run in this process applied, or -1; those
     *     entries are skipped so that the state never goes back
     * @param addresses the Raft address of a node, for peers' queries
     * @param committed called whenever the commit index advances, before entries are applied
     * @param failed called when an entry, a snapshot or the log causes an error
     * @param closed called when Ratis stops this state machine for another reason
     */
    RatisStateMachine(
            ReplicatedStateMachine machine,
            long applied,
            Function<NodeId, Optional<String>> addresses,
            Runnable committed,
            Consumer<String> failed,
            Consumer<String> closed) {
        this(machine, applied, addresses, committed, failed, closed, ReceivedSnapshots.Disk.REAL);
    }

    RatisStateMachine(
            ReplicatedStateMachine machine,
            long applied,
            Function<NodeId, Optional<String>> addresses,
            Runnable committed,
            Consumer<String> failed,
            Consumer<String> closed,
            ReceivedSnapshots.Disk disk) {
        this.machine = machine;
        this.applied = applied;
        this.addresses = addresses;
        this.committed = committed;
        this.failed = failed;
        this.closed = closed;
        this.disk = disk;
        this.batches = new ApplyBatches(this::publish);
    }

    /** Call before the server starts; the log does not exist when this object is created. */
    void useLogOf(RaftServer.Division division) {
        commitIndex = () -> division.getRaftLog().getLastCommittedIndex();
        truncations = first -> FlushIndex.of(division.getRaftLog()).onTruncation(first);
    }

    long publishedTerm() {
        return batches.publishedTerm();
    }

    private void publish() {
        try {
            machine.publish();
        } catch (RuntimeException | Error e) {
            failed.accept("the state after log entry " + applied + ": " + e.getMessage());
            throw e;
        }
    }

    long applied() {
        return applied;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage)
            throws IOException {
        super.initialize(server, groupId, raftStorage);
        DurableVote.install(raftStorage, disk);
        ReceivedSnapshots snapshots = new ReceivedSnapshots(raftStorage.getStorageDir(), disk);
        received = snapshots;
        getLifeCycle()
                .startAndTransition(() -> {
                    snapshots.restore();
                    storage.init(raftStorage);
                    loadNewest();
                });
    }

    /**
     * Called when a snapshot has arrived from the leader, before it replaces the earlier snapshots
     * and the log. Without this state transition the first one closes the division.
     */
    @Override
    public void pause() {
        mayHaveSnapshot = true; // one has been received
        try {
            if (received != null) {
                received.keep();
            }
        } catch (IOException e) {
            failed.accept("a metadata snapshot of the leader cannot be stored: " + e);
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        if (received != null) {
            received.settle();
        }
        storage.loadLatestSnapshot();
        loadNewest();
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void loadNewest() throws IOException {
        SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
        mayHaveSnapshot = newest != null;
        if (newest == null) {
            return;
        }
        if (newest.getIndex() > applied) {
            byte[] bytes = Files.readAllBytes(newest.getFile().getPath());
            try {
                machine.load(bytes);
            } catch (WireFormatException e) {
                String reason =
                        "metadata snapshot " + newest.getFile().getPath() + ": " + e.getMessage();
                failed.accept(reason);
                throw new IOException(reason);
            }
            applied = newest.getIndex();
        }
        batches.end(newest.getTerm());
        setLastAppliedTermIndex(newest.getTermIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return mayHaveSnapshot ? storage.getLatestSnapshot() : null;
    }

    /** On the leader: rejects an entry that would halt every node when it is applied. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        TransactionContext context = super.startTransaction(request);
        try {
            machine.check(request.getMessage().getContent().asReadOnlyByteBuffer());
        } catch (WireFormatException e) {
            context.setException(new StateMachineException(e.getMessage()));
        }
        return context;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        committed.run();
        if (entry.getIndex() > applied) {
            try {
                machine.apply(
                        entry.getTerm(),
                        entry.getIndex(),
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            } catch (RuntimeException | Error e) {
                failed.accept("log entry " + entry.getIndex() + ": " + e.getMessage());
                throw e;
            }
            applied = entry.getIndex();
        }
        batches.onApplied(entry.getTerm(), entry.getIndex(), commitIndex.getAsLong());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Called for Ratis's own entries: configurations and the first entry of a term. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        committed.run();
        batches.onApplied(term, index, commitIndex.getAsLong());
        super.notifyTermIndexUpdated(term, index);
    }

    /**
     * A read barrier, which needs no content, or one of {@link PeerQueries}. Ratis waits only until
     * the read index is applied, which may be in the middle of a batch.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return batches.published()
                .thenApply(_ -> PeerQueries.answer(request, addresses, machine::view));
    }

    /**
     * The file is fsynced before it is renamed into place, and its checksum file is written before
     * the log is purged.
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        SingleFileSnapshotInfo newest = storage.getLatestSnapshot();
        if (last.getIndex() < applied) {
            // The state is from an earlier run and ahead of Ratis, so the snapshot would get a
            // wrong index.
            return newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex();
        }
        if (newest != null && newest.getIndex() >= last.getIndex()) {
            return newest.getIndex();
        }
        if (last.getIndex() < nextSaveIndex) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        byte[] bytes;
        try {
            bytes = machine.save();
        } catch (WireFormatException e) {
            LOG.error(
                    "no snapshot is taken at log index {}, and the log is kept: {}",
                    last.getIndex(),
                    e.getMessage());
            nextSaveIndex = last.getIndex() + SAVE_RETRY_ENTRIES;
            return RaftLog.INVALID_LOG_INDEX;
        }
        Path file = storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        try (AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile())) {
            try {
                out.write(bytes, 0, bytes.length);
            } catch (IOException e) {
                out.abort();
                throw e;
            }
        }
        MD5Hash md5 = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        disk.sync(file.resolveSibling("."));
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, md5), last));
        mayHaveSnapshot = true;
        return last.getIndex();
    }

    /** Called under the log's write lock, before the truncation is queued. */
    @Override
    public CompletableFuture<Void> truncate(long firstIndex) {
        truncations.accept(firstIndex);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto roleInfo, boolean allServer) {
        closed.accept("the consensus engine shut itself down");
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        failed.accept("the metadata log cannot be written: " + cause);
    }

    /** Also the only signal from a division that ends with an exception. */
    @Override
    public void close() {
        closed.accept("the consensus engine closed the state machine");
    }
}
