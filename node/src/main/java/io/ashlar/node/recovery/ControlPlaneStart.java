package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.Admission;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.recovery.MetadataFiles.Successor;
import io.ashlar.replication.service.StoredReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides in which generation, with which log and with which devices a node starts; and carries out
 * a rejoin (docs/dev/protocol.md, "Rejoin").
 */
public final class ControlPlaneStart {
    /** In the rejoin marker: the node has found its Raft log to be an earlier image. */
    private static final String WENT_BACK = "went-back";

    private static final String NO_LOG =
            "this node has no Raft log in %s that it can use; mount that disk, or stop the node and run 'ashlar node rejoin'. If a majority of the voters is lost, run 'ashlar recovery start'. If the cluster is new, start it with bootstrap";
    private static final String NO_ANSWER =
            "this node has no Raft log yet, and no voter answers it; start the voters, or check their logs for a refusal";
    private static final String NO_LEADER =
            "this node must rejoin, and finds no leader; start a majority of the voters, or run 'ashlar recovery start' if they are lost";
    private static final String RESTORED = "its Raft log was restored from an earlier image, so ";
    private static final String RECOVERED =
            "the cluster is being recovered, or was recovered, and this node finds no leader of it; start the recovered nodes, or repeat 'ashlar recovery start'. If the recovery was given up, stop this node and run 'ashlar node rejoin'";
    private static final String TWO_HISTORIES =
            "this node must rejoin, but the nodes that answer run the history from before its recovery; start the recovered nodes, or choose a side with 'ashlar recovery start --stop-cluster --keep NODE'";
    private static final String UNKNOWN =
            "the cluster was recovered, and does not know this node; unless it was removed, run 'ashlar node rejoin'";

    private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneStart.class);

    private static final int WITHDRAW_ATTEMPTS = 20;
    private static final Duration RETRY = Duration.ofMillis(500);

    final MetadataFiles files;
    final LocalDisks disks;
    final ControlPlaneRepair repair;

    private final GenerationGuard guard;
    private final ControlState known;
    private MetadataConfig config;
    private long generation;

    /** The cluster's state; read only if it is needed. */
    private Optional<ControlState> cluster = Optional.empty();

    /** Present if the node must rejoin. */
    private Optional<Voter> leader = Optional.empty();

    /**
     * Reads the node's disks, and changes nothing.
     *
     * @throws OperatorException if a disk is not this node's
     */
    public ControlPlaneStart(
            NodeConfiguration node, NodeDirectory directory, MetadataConfig config) {
        this.config = config;
        files = new MetadataFiles(node.metadataDirectory());
        disks = new LocalDisks(node, directory, new ControlPlaneRepair(config, List.of()));
        known = disks.newestState().orElse(ControlState.initial().withClusterId(node.cluster()));
        repair = new ControlPlaneRepair(config, known.access().revokedKeys());
        guard = new GenerationGuard(files, repair, config, known);
    }

    /**
     * Asks the other nodes whether this one can start.
     *
     * @return whether it must rejoin first
     * @throws NotReady if it cannot start
     */
    boolean decide() {
        OptionalLong stored = repair.storedGeneration();
        NavigableMap<Long, List<Voter>> answers = guard.askPeers();
        generation = answers.isEmpty() ? 0 : answers.lastKey();
        List<Voter> newest = answers.getOrDefault(generation, List.of());
        if (stored.isEmpty() && !files.mustRejoin()) {
            checkIsNew(newest);
            return false;
        }
        long own = stored.orElse(0);
        if (!guard.isSuperseded(stored.isEmpty() ? generation : own, answers)
                && !files.mustRejoin()) {
            var history =
                    new HistoryCheck(
                            config.node(), repair, new Branch(own, repair.storedTimeline()), disks);
            if (history.mayResume(answers.getOrDefault(own, List.of()))) {
                generation = own;
                return false;
            }
            LOG.warn(
                    "the Raft log of {} lacks entries that it had committed: it was restored from an earlier image",
                    config.node());
            files.write(files.rejoinMarker(), WENT_BACK);
        }
        long awaited = Math.max(own, files.superseded().map(Successor::generation).orElse(0L));
        leader = generation < awaited ? Optional.empty() : repair.leader(generation, newest);
        if (leader.isEmpty()) {
            if (generation < own && !newest.isEmpty()) {
                throw new NotReady(TWO_HISTORIES);
            }
            boolean wentBack = files.read(files.rejoinMarker()).contains(WENT_BACK);
            throw new NotReady(
                    files.superseded().isPresent()
                            ? RECOVERED
                            : (wentBack ? RESTORED : "") + NO_LEADER);
        }
        return true;
    }

    /** A voter without its log could vote twice, and a new cluster would reuse the chunks' ids. */
    private void checkIsNew(List<Voter> running) {
        cluster =
                running.stream()
                        .flatMap(peer -> repair.findStateOf(generation, peer).stream())
                        .findFirst();
        boolean exists =
                generation > 0
                        || known.isFounded()
                        || cluster.filter(ControlState::isFounded).isPresent();
        if (isVoter() && (exists || !config.bootstrap())) {
            throw new NotReady(NO_LOG.formatted(files.directory()));
        } else if (!isVoter() && cluster.isEmpty()) {
            throw new NotReady(NO_ANSWER);
        }
    }

    /**
     * Decides, and rejoins if necessary.
     *
     * @return the devices with which the node starts
     * @throws NotReady if it cannot start now
     */
    public Admission prepare() {
        try {
            if (decide()) {
                withdraw(leader.orElseThrow());
            }
        } catch (EngineException e) {
            throw OperatorException.start(e);
        }
        var branch =
                new Branch(
                        generation,
                        cluster.map(ControlState::timeline).orElseGet(repair::storedTimeline));
        disks.present()
                .filter(each -> !branch.includes(each) && each.stamp().generation() == generation)
                .forEach(files::noteDivergence);
        boolean isFormerNode =
                repair.storedGeneration().isPresent()
                        || leader.isPresent()
                        || known.isFounded()
                        || isIn(cluster);
        if (leader.isPresent()) {
            files.setRaftAside();
            LOG.info(
                    "{} rejoins with an empty Raft log, and votes once it has caught up",
                    config.node());
        }
        return disks.admit(branch::includes, OptionalLong.of(generation), isFormerNode);
    }

    private boolean isIn(Optional<ControlState> state) {
        return state.filter(each -> each.nodes().containsKey(config.node())).isPresent();
    }

    /** Nodes that rejoin at the same time conflict, so this retries. */
    private void withdraw(Voter from) {
        for (int attempt = 1; ; attempt++) {
            try {
                // A node that was removed must not return without the operator.
                if (Files.notExists(files.rejoinMarker())
                        && !isIn(Optional.of(repair.stateOf(generation, from)))) {
                    throw OperatorException.start(UNKNOWN);
                }
                config = config.joining(repair.withdraw(generation, from));
                // A leader that has changed its configuration has applied its whole log.
                cluster = Optional.of(repair.stateOf(generation, from));
                return;
            } catch (IOException e) {
                if (attempt == WITHDRAW_ATTEMPTS) {
                    throw new NotReady(e.getMessage() + ": " + NO_LEADER);
                }
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    /** Prepares the devices that {@link #prepare} has admitted. No group may use them yet. */
    public void enter(List<ChunkDevice> working) {
        Map<DeviceId, StoredReplicas> opened = new HashMap<>();
        working.forEach(device -> opened.put(device.id(), new StoredReplicas(device)));
        try {
            for (Inventory.Device device : disks.usable()) {
                StoredReplicas replicas = opened.get(device.id());
                if (replicas != null) {
                    Runnable adopt = () -> replicas.adopt(clusterState());
                    device.stamp().enter(generation, disks.stampOf(device)::write, adopt);
                }
            }
        } catch (DeviceException e) {
            throw OperatorException.start(e);
        }
    }

    private ControlState clusterState() {
        try {
            cluster = cluster.isPresent() ? cluster : repair.readLog().map(StateExport::state);
            return cluster.orElseThrow(() -> new IOException("it has no state"));
        } catch (IOException e) {
            throw new EngineException.LostLog(
                    e.getMessage() + ": " + NO_LOG.formatted(files.directory()));
        }
    }

    /** The newest state on the node's data disks, or one that has only the cluster's id. */
    public ControlState known() {
        return known;
    }

    public MetadataConfig config() {
        return config;
    }

    public long generation() {
        return generation;
    }

    /** Whether the configuration makes it a voter; otherwise it joins as a listener. */
    public boolean isVoter() {
        return config.voters().stream().anyMatch(voter -> voter.node().equals(config.node()));
    }

    public GenerationGuard guard() {
        return guard;
    }

    /** Ends a rejoin once this process has registered; until then a restart repeats it. */
    public Runnable endRejoinWhenRegistered(MetadataClient metadata, ProcessId self) {
        AtomicBoolean isRejoining = new AtomicBoolean(leader.isPresent());
        return metadata.watch(
                Runnable::run,
                state -> {
                    if (state.isRegistered(self) && isRejoining.getAndSet(false)) {
                        Thread.startVirtualThread(this::endRejoin);
                    }
                });
    }

    private void endRejoin() {
        try {
            files.deleteMarkers();
            LOG.info("{} has rejoined", config.node());
        } catch (OperatorException e) {
            LOG.warn("{}", e.getMessage());
        }
    }
}
