package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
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
import io.ashlar.replication.service.StoredReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides in which generation, with which log and with which devices a node starts; and carries out
 * a rejoin (docs/protocol.md, "Rejoin").
 */
public final class ControlPlaneStart {
    /** In the rejoin marker: the node has found its Raft log to be an earlier image. */
    private static final String WENT_BACK = "went-back";

    /** In the rejoin marker: the operator gives up the node's kept replicas. */
    private static final String DISCARD = "discard-newer-data";

    private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneStart.class);
    private static final int QUERY_ATTEMPTS = 4;
    private static final int WITHDRAW_ATTEMPTS = 20;
    private static final Duration RETRY = Duration.ofMillis(500);

    final MetadataFiles files;
    final LocalDisks disks;
    final ControlPlaneRepair repair;

    private final GenerationGuard guard;
    private final Set<Voter> peers = new LinkedHashSet<>();

    /** The newest export on this node's data disks, or a state that has only the cluster's id. */
    private final ControlState known;

    private MetadataConfig config;
    private Target target = new Target(0, Optional.empty(), Optional.empty());

    /**
     * @param cluster its state, if this node has no log of it
     * @param leader present if the node must rejoin
     */
    private record Target(
            long generation, Optional<ControlState> cluster, Optional<Voter> leader) {}

    /**
     * Reads the node's disks, and changes nothing.
     *
     * @throws OperatorException if a disk is not this node's
     */
    public ControlPlaneStart(
            NodeConfiguration node, NodeDirectory directory, MetadataConfig config) {
        this.config = config;
        files = new MetadataFiles(node.metadataDirectory());
        disks = LocalDisks.read(node, directory, new ControlPlaneRepair(config, List.of()));
        known =
                disks.newestExport()
                        .map(StateExport::state)
                        .orElse(ControlState.initial().withClusterId(node.cluster()));
        repair = new ControlPlaneRepair(config, known.access().revokedKeys());
        files.superseded().flatMap(MetadataFiles.Successor::founder).ifPresent(peers::add);
        peers.addAll(config.voters());
        known.nodes()
                .values()
                .forEach(each -> peers.add(new Voter(each.id(), each.addresses().raft())));
        peers.removeIf(peer -> peer.node().equals(config.node()));
        guard = new GenerationGuard(files, repair, peers);
    }

    /**
     * Asks the other nodes whether this one can start.
     *
     * @return whether it starts with its present Raft log
     * @throws NotReady if it cannot
     */
    public boolean decide() {
        try {
            target = findTarget();
            return target.leader.isEmpty();
        } catch (EngineException e) {
            throw OperatorException.start(e);
        }
    }

    private Target findTarget() {
        OptionalLong stored = repair.storedGeneration();
        NavigableMap<Long, List<Voter>> answers = askPeers(stored.isPresent());
        boolean isSuperseded =
                stored.isPresent() && guard.isSuperseded(stored.getAsLong(), answers);
        if (!isSuperseded && !files.mustRejoin()) {
            if (stored.isEmpty()) {
                return withoutLog(answers);
            }
            long own = stored.getAsLong();
            List<Voter> running = answers.getOrDefault(own, List.of());
            var history =
                    new HistoryCheck(
                            config.node(), repair, new Branch(own, repair.storedTimeline()), disks);
            history.checkPeers(running);
            if (!history.hasGoneBack(running)) {
                return new Target(own, Optional.empty(), Optional.empty());
            }
            repair.refuseDuplicate(own, running);
            files.write(files.rejoinMarker(), WENT_BACK);
        }
        long awaited = files.superseded().map(MetadataFiles.Successor::generation).orElse(0L);
        Map.Entry<Long, List<Voter>> newest = answers.lastEntry();
        Optional<Voter> leader =
                newest == null || newest.getKey() < Math.max(awaited, stored.orElse(0))
                        ? Optional.empty()
                        : repair.leader(newest.getKey(), newest.getValue());
        return new Target(
                answers.isEmpty() ? 0 : answers.lastKey(),
                Optional.empty(),
                Optional.of(leader.orElseThrow(this::noLeader)));
    }

    private NotReady noLeader() {
        if (files.superseded().isPresent()) {
            return new NotReady(
                    "the cluster is being recovered, or was recovered, and this node finds no leader of it;"
                            + " start the recovered nodes, or repeat 'ashlar recovery start'. If the recovery was given up, stop this node and run 'ashlar node rejoin'");
        }
        return new NotReady(
                "this node must rejoin"
                        + (files.read(files.rejoinMarker()).contains(WENT_BACK)
                                ? ", because its Raft log was restored from an earlier image,"
                                : "")
                        + " and finds no leader; start a majority of the voters, or run 'ashlar recovery start' if they are lost");
    }

    /** A new cluster would assign the ids of the chunks on a former node's disks again. */
    private Target withoutLog(NavigableMap<Long, List<Voter>> answers) {
        if (isVoter() && (!config.bootstrap() || known.isFounded())) {
            throw new NotReady(
                    "this node is a voter, and has no Raft log in %s; mount that disk, or stop the node and run 'ashlar node rejoin'.%s"
                            .formatted(
                                    files.directory(),
                                    known.isFounded()
                                            ? " If a majority of the voters is lost, run 'ashlar recovery start'"
                                            : " If the cluster is new, start it with bootstrap"));
        }
        Map.Entry<Long, List<Voter>> newest = answers.lastEntry();
        for (Voter peer : newest == null ? List.<Voter>of() : newest.getValue()) {
            try {
                long generation = answers.lastKey();
                return new Target(
                        generation,
                        Optional.of(repair.stateOf(generation, peer)),
                        Optional.empty());
            } catch (IOException e) {
                LOG.debug("cannot read the state of {}: {}", peer, e.toString());
            }
        }
        if (isVoter()) {
            return new Target(0, Optional.empty(), Optional.empty());
        }
        throw new NotReady(
                "this node has no Raft log yet, and no node answers it at %s; start the voters, or check their logs for a refusal"
                        .formatted(peers.stream().map(Voter::raftAddress).toList()));
    }

    /** On a busy machine, loading the Raft client can take longer than a query may. */
    private NavigableMap<Long, List<Voter>> askPeers(boolean hasLog) {
        NavigableMap<Long, List<Voter>> answers = repair.generationsOf(peers);
        for (int attempt = 1;
                attempt < QUERY_ATTEMPTS && answers.isEmpty() && (hasLog || !isVoter());
                attempt++) {
            answers = repair.generationsOf(peers);
        }
        return answers;
    }

    /**
     * Decides, and rejoins if necessary.
     *
     * @return the devices with which the node starts
     * @throws NotReady if it cannot start now
     */
    public Admission prepare() {
        decide();
        target.leader.ifPresent(this::withdraw);
        var branch =
                new Branch(
                        target.generation,
                        target.cluster
                                .map(ControlState::timeline)
                                .orElseGet(repair::storedTimeline));
        for (Inventory.Device device : disks.usable()) {
            if (!branch.includes(device) && device.stamp().generation() == branch.generation()) {
                files.noteDivergence(device);
            }
        }
        boolean isFormerNode =
                repair.storedGeneration().isPresent()
                        || files.mustRejoin()
                        || known.isFounded()
                        || target.cluster
                                .filter(state -> state.nodes().containsKey(config.node()))
                                .isPresent();
        if (target.leader.isPresent()) {
            files.setRaftAside();
            LOG.info(
                    "{} rejoins with an empty Raft log, and without a vote until it has caught up",
                    config.node());
        }
        return new Admission(
                OptionalLong.of(target.generation),
                disks.foreign(device ->
                        branch.includes(device) && !files.hasDiverged(device, branch.generation())),
                isFormerNode);
    }

    /** Nodes that rejoin at the same time conflict, so this retries. */
    private void withdraw(Voter leader) {
        for (int attempt = 1; ; attempt++) {
            try {
                checkIsKnown(leader);
                config = config.joining(repair.withdraw(target.generation, leader));
                // A leader that has changed its configuration has applied its whole log.
                target =
                        new Target(
                                target.generation,
                                Optional.of(repair.stateOf(target.generation, leader)),
                                target.leader);
                return;
            } catch (IOException e) {
                if (attempt == WITHDRAW_ATTEMPTS) {
                    throw new NotReady(
                            "this node cannot rejoin yet ("
                                    + e.getMessage()
                                    + "); start a majority of the voters");
                }
                LockSupport.parkNanos(RETRY.toNanos());
            } catch (EngineException e) {
                throw OperatorException.start(e);
            }
        }
    }

    /** A node that was removed must not return without the operator. */
    private void checkIsKnown(Voter leader) throws IOException {
        if (Files.notExists(files.rejoinMarker())
                && !repair.stateOf(target.generation, leader).nodes().containsKey(config.node())) {
            throw OperatorException.start(
                    "the cluster was recovered, and does not know this node; unless it was removed, run 'ashlar node rejoin'");
        }
    }

    /** Prepares the devices that {@link #prepare} has admitted. No group may use them yet. */
    public void enter(List<ChunkDevice> working) {
        boolean discards = files.read(files.rejoinMarker()).contains(DISCARD);
        try {
            for (Inventory.Device device : disks.usable()) {
                for (ChunkDevice opened : working) {
                    if (opened.id().equals(device.id())) {
                        var replicas = new StoredReplicas(opened);
                        device.stamp()
                                .enter(
                                        target.generation,
                                        disks.stampOf(device)::write,
                                        () -> replicas.adopt(clusterState()));
                        if (discards) {
                            replicas.discardNewer(clusterState());
                        }
                    }
                }
            }
        } catch (DeviceException e) {
            throw OperatorException.start(e);
        }
    }

    private ControlState clusterState() {
        if (target.cluster.isEmpty()) {
            try {
                target =
                        new Target(
                                target.generation,
                                repair.readLog().map(StateExport::state),
                                target.leader);
            } catch (IOException e) {
                LOG.warn("the Raft log cannot be read: {}", e.toString());
            }
        }
        return target.cluster.orElseThrow(() ->
                new EngineException.LostLog(
                        "the Raft log in "
                                + files.raft()
                                + " has no state for the recovered devices; stop the node, and run 'ashlar node rejoin'"));
    }

    /** What the node knows of its cluster before it has a leader. */
    public ControlState known() {
        return known;
    }

    public MetadataConfig config() {
        return config;
    }

    public long generation() {
        return target.generation;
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
        AtomicBoolean isRejoining = new AtomicBoolean(target.leader.isPresent());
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

    /**
     * Whether a node has the Raft log of a founded cluster, or else a state export in a format
     * version that is too old to serve.
     *
     * @throws OperatorException if the node runs
     */
    public static boolean mayHaveOldState(NodeConfiguration node, MetadataConfig config) {
        var repair = new ControlPlaneRepair(config, List.of());
        if (repair.storedGeneration().isEmpty()) {
            return ExportDirectory.newestOf(node)
                    .filter(export -> export.state().versions().isTooOldToServe())
                    .isPresent();
        }
        try (NodeDirectory locked = node.openDirectory()) {
            locked.withdrawNewClaim();
            return repair.readLog().isPresent();
        } catch (IOException _) {
            return true; // the engine reports a damaged log when it starts
        }
    }
}
