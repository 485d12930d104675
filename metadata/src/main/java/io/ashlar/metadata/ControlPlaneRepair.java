package io.ashlar.metadata;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Generation;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.ratis.RemoteLog;
import io.ashlar.metadata.ratis.StoredLog;
import io.ashlar.metadata.replica.ControlReplica;
import io.ashlar.metadata.replica.HistoryFile;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.wire.EntryCodec;
import io.ashlar.metadata.wire.Envelope;
import io.ashlar.metadata.wire.SnapshotCodec;
import io.ashlar.metadata.wire.StateExportCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The control plane operations that a rejoin or recovery needs without a {@link MetadataServer}:
 * reading this node's stored log, and querying other nodes. All methods block.
 */
public final class ControlPlaneRepair {
    private final MetadataConfig config;
    private final Set<String> revokedKeys;

    /**
     * @param revokedKeys keys of nodes whose replies are ignored
     */
    public ControlPlaneRepair(MetadataConfig config, Collection<String> revokedKeys) {
        this.config = config;
        this.revokedKeys = Set.copyOf(revokedKeys);
    }

    private EngineConfig engine(long generation) {
        return config.engine(
                generation,
                peer ->
                        revokedKeys.contains(peer.key())
                                ? Optional.of("its key is revoked")
                                : Optional.empty());
    }

    /** The generation of the stored log; empty if the directory has none of this cluster. */
    public OptionalLong storedGeneration() {
        return StoredLog.idOf(config.directory())
                .map(id -> Generation.of(config.clusterId(), id))
                .orElse(OptionalLong.empty());
    }

    /**
     * The state at the end of the stored log; empty if there is no log, or no cluster in it.
     *
     * @throws IOException if the log is damaged
     */
    public Optional<StateExport> readLog() throws IOException {
        OptionalLong generation = storedGeneration();
        if (generation.isEmpty()) {
            return Optional.empty();
        }
        ControlReplica replica = new ControlReplica();
        try {
            StoredLog.End end =
                    StoredLog.replay(
                            engine(generation.getAsLong()),
                            (term, index, entry) ->
                                    replica.apply(term, index, Unpooled.wrappedBuffer(entry)),
                            replica::load);
            return Optional.of(new StateExport(replica.state(), end.millis(), end.term()))
                    .filter(log -> log.state().isFounded());
        } catch (WireFormatException | EngineException | IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The timeline that this node has acted on. */
    public Timeline storedTimeline() {
        return timelineIn(config.directory());
    }

    /** Has no segments if none is stored in the directory. */
    public static Timeline timelineIn(Path directory) {
        return new HistoryFile(directory).stored();
    }

    public static void storeTimeline(Path directory, Timeline timeline) throws IOException {
        new HistoryFile(directory).advance(timeline, true);
    }

    /**
     * Whether the stored log lacks entries that this node is known to have committed. A missing or
     * damaged log is left for the engine to report.
     *
     * @param exported the newest index in this node's state exports
     * @throws EngineException if so, and this node is running elsewhere
     */
    public boolean hasGoneBack(long generation, List<Voter> peers, long exported) {
        var remote = new RemoteLog(engine(generation));
        long committed = Math.max(remote.commitIndexKnownTo(peers), exported);
        try {
            if (committed <= 0 || StoredLog.lastIndex(engine(generation)) >= committed) {
                return false;
            }
        } catch (IOException | EngineException | IllegalStateException _) {
            return false;
        }
        remote.refuseDuplicate(peers);
        return true;
    }

    /** Has a leader, which has this view, record that this node's history has diverged. */
    public void reportDivergence(long generation, Voter leader, ControlState view)
            throws IOException {
        var command = new ClusterCommand.ReportDivergence(config.node());
        ByteBuf entry = Unpooled.buffer();
        EntryCodec.write(
                entry,
                view.versions(),
                List.of(new Envelope(UUID.randomUUID(), 1, 1, view.index(), command)));
        new RemoteLog(engine(generation)).append(leader, ByteBufUtil.getBytes(entry));
    }

    /** Creates the log of a new generation in the empty directory; this node is its only voter. */
    public void createLog(ControlState state) throws IOException {
        ByteBuf snapshot = Unpooled.buffer();
        StateExportCodec.writeState(snapshot, state);
        SnapshotCodec.read(
                snapshot.duplicate()); // a state that cannot be read must replace nothing
        StoredLog.create(
                engine(state.recovery().generation()),
                state.index(),
                ByteBufUtil.getBytes(snapshot));
    }

    /** The responding nodes, grouped by generation. */
    public NavigableMap<Long, List<Voter>> generationsOf(Collection<Voter> peers) {
        TreeMap<Long, List<Voter>> generations = new TreeMap<>();
        new RemoteLog(engine(0))
                .logsOf(peers)
                .forEach((peer, logs) -> {
                    for (UUID log : logs) {
                        Generation.of(config.clusterId(), log)
                                .ifPresent(generation ->
                                        generations
                                                .computeIfAbsent(generation, _ -> new ArrayList<>())
                                                .add(peer));
                    }
                });
        return generations;
    }

    /** The leader of a generation, if these nodes know one. */
    public Optional<Voter> leader(long generation, Collection<Voter> peers) {
        return new RemoteLog(engine(generation)).leader(peers);
    }

    /** Another node's view. */
    public ControlState stateOf(long generation, Voter peer) throws IOException {
        try {
            return SnapshotCodec.read(
                            Unpooled.wrappedBuffer(new RemoteLog(engine(generation)).viewOf(peer)))
                    .state();
        } catch (WireFormatException e) {
            throw new IOException("the state of " + peer.node() + ": " + e.getMessage(), e);
        }
    }

    /** Empty if the node does not answer. */
    public Optional<ControlState> findStateOf(long generation, Voter peer) {
        try {
            return Optional.of(stateOf(generation, peer));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** See {@link RemoteLog#withdraw}. */
    public List<Voter> withdraw(long generation, Voter leader) throws IOException {
        return new RemoteLog(engine(generation)).withdraw(leader);
    }
}
