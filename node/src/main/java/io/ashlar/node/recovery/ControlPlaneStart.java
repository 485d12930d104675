package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.Lineage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.replication.service.StoredReplicas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides in which generation, and with which log, a node's control plane starts; and carries out a
 * rejoin (docs/protocol.md, "Rejoin").
 */
public final class ControlPlaneStart {
    /** In the rejoin marker: the node has found its Raft log to be an earlier image. */
    private static final String WENT_BACK = "went-back";

    private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneStart.class);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(20);
    private static final int QUERY_ATTEMPTS = 4;
    private static final Duration RETRY = Duration.ofMillis(500);

    private final MetadataFiles files;
    private final Devices devices;
    private final DiskExports exports;
    private final ControlPlaneRepair repair;
    private final GenerationGuard guard;
    private final HistoryCheck history;
    private final NewerData newerData;
    private final Set<Voter> peers = new LinkedHashSet<>();

    /** The newest export on this node's data disks, or the initial state. */
    private final ControlState known;

    private final long exportGeneration;
    private final boolean hasExport;
    private MetadataConfig config;
    private long generation;

    /** Deleted once the replicas have given up the history that these exports belong to. */
    private List<ExportDirectory> discardedExports = List.of();

    /**
     * A node's devices. An ordinary restart needs only their ids, so they may be opened on demand.
     *
     * @param ids of the working devices
     * @param working no group uses them yet
     * @param absent the directories of devices that have not failed, but cannot be opened
     */
    public record Devices(
            Set<DeviceId> ids, Supplier<List<ChunkDevice>> working, Supplier<List<Path>> absent) {
        public static Devices of(List<ChunkDevice> working, List<Path> absent) {
            return new Devices(
                    working.stream().map(ChunkDevice::id).collect(Collectors.toSet()),
                    () -> working,
                    () -> absent);
        }
    }

    /**
     * @throws OperatorException if the node must not start
     */
    public static ControlPlaneStart prepare(
            Clock clock, NodeConfiguration node, MetadataConfig config, Devices devices) {
        ControlPlaneStart start = new ControlPlaneStart(node, config, devices);
        try {
            if (!Files.exists(start.files.rejoinMarker())) {
                start.resume();
            }
            if (Files.exists(start.files.rejoinMarker())) {
                start.rejoin(clock);
            } else {
                start.adoptLateDevices();
            }
        } catch (IOException e) {
            throw start.files.failure(e);
        } catch (EngineException | DeviceException e) {
            throw OperatorException.start(e);
        }
        return start;
    }

    private ControlPlaneStart(NodeConfiguration node, MetadataConfig config, Devices devices) {
        this.config = config;
        this.devices = devices;
        this.files = new MetadataFiles(node.metadataDirectory());
        this.exports = DiskExports.read(node, devices.ids());
        this.known = exports.newest();
        this.exportGeneration = known.recovery().generation();
        this.hasExport = known.isFounded();
        this.repair = new ControlPlaneRepair(config, known.access().revokedKeys());
        peers.addAll(config.voters());
        known.nodes()
                .values()
                .forEach(each -> peers.add(new Voter(each.id(), each.addresses().raft())));
        peers.removeIf(peer -> peer.node().equals(config.node()));
        this.guard = new GenerationGuard(files, repair, peers);
        this.history = new HistoryCheck(config.node(), repair, exports);
        this.newerData = new NewerData(node);
    }

    /** Writes the rejoin marker if the Raft log has gone back in time. */
    private void resume() throws IOException {
        guard.checkMarker();
        OptionalLong stored = repair.storedGeneration();
        if (stored.isEmpty() && hasExport && config.bootstrap() && isVoter()) {
            // A new cluster would assign the ids of the chunks on these disks again.
            throw OperatorException.start(
                    "this node has no Raft log, but its data disks belong to an existing cluster; remove 'bootstrap', and run"
                            + " 'ashlar node rejoin', or 'ashlar recovery start' if a majority of the voters is lost");
        }
        NavigableMap<Long, List<Voter>> answers = askPeers();
        boolean isNewNode =
                stored.isEmpty()
                        && !isVoter()
                        && devices.working().get().stream()
                                .allMatch(device -> device.groups().isEmpty());
        if (isNewNode && !answers.isEmpty()) {
            generation = answers.lastKey();
            return;
        }
        generation = stored.orElse(exportGeneration);
        guard.check(generation, answers);
        List<Voter> running = answers.getOrDefault(generation, List.of());
        history.checkPeers(generation, running);
        if (stored.isPresent() && history.hasGoneBack(generation, running)) {
            repair.refuseDuplicate(generation, running);
            DurableFile.write(
                    files.rejoinMarker(),
                    WENT_BACK.getBytes(StandardCharsets.US_ASCII),
                    DurableFile.PRIVATE);
        }
    }

    /** Does for a device that was missing at the recovery or the rejoin what those would have. */
    private void adoptLateDevices() {
        Optional<ControlState> exported =
                Optional.of(known).filter(_ -> exportGeneration == generation);
        if (generation == 0
                || devices.ids().isEmpty()
                || exported.filter(state -> lateDevices(state).isEmpty()).isPresent()) {
            return;
        }
        Optional<ControlState> stored = storedState();
        stored.or(() -> exported)
                .ifPresent(state -> {
                    checkLateDevices(lateDevices(state), state);
                    for (ChunkDevice device : lateDevices(state)) {
                        if (stored.isPresent()) {
                            new StoredReplicas(device).adopt(state);
                        } else if (!device.groups().isEmpty()) {
                            // If the export lacks a split, adopting it would drop the split
                            // replicas.
                            throw OperatorException.start(
                                    "device %s was missing after the recovery, and this node has no Raft log; run 'ashlar node rejoin'"
                                            .formatted(device.id()));
                        }
                    }
                });
    }

    private void checkLateDevices(List<ChunkDevice> late, ControlState state) {
        for (ChunkDevice device : late) {
            List<AuditEntry> changes =
                    exports.directoryOf(device.id())
                            .flatMap(directory -> directory.newest(state.clusterId()))
                            .map(export -> Lineage.missingChanges(export.state(), state))
                            .orElse(List.of());
            newerData.checkLateDevice(device, changes, state);
        }
    }

    /** Those that this node has not registered, and that have no export of this generation. */
    private List<ChunkDevice> lateDevices(ControlState state) {
        NodeRecord self = state.nodes().get(config.node());
        return devicesWithoutExport(id -> self == null || !self.devices().contains(id));
    }

    private List<ChunkDevice> devicesWithoutExport(Predicate<DeviceId> isSelected) {
        Predicate<DeviceId> matches = isSelected.and(id -> !exports.hasExport(id, generation));
        return devices.ids().stream().noneMatch(matches)
                ? List.of()
                : devices.working().get().stream()
                        .filter(device -> matches.test(device.id()))
                        .toList();
    }

    private Optional<ControlState> storedState() {
        try {
            return repair.readLog().map(StateExport::state);
        } catch (IOException e) {
            throw OperatorException.start(
                    "the Raft log in %s cannot be read: %s; run 'ashlar node rejoin'"
                            .formatted(files.raft(), Reason.of(e)),
                    e);
        }
    }

    /** On a busy machine, loading the Raft client can take longer than a query may. */
    private NavigableMap<Long, List<Voter>> askPeers() {
        NavigableMap<Long, List<Voter>> answers = repair.generationsOf(peers);
        for (int attempt = 1;
                attempt < QUERY_ATTEMPTS && answers.isEmpty() && history.hasHistory();
                attempt++) {
            answers = repair.generationsOf(peers);
        }
        return answers;
    }

    private void rejoin(Clock clock) throws IOException {
        String marker = Files.readString(files.rejoinMarker(), StandardCharsets.ISO_8859_1);
        boolean mayDiscard = marker.contains(NewerData.DISCARD);
        long deadline = clock.nanos() + LEADER_TIMEOUT.toNanos();
        while (true) {
            try {
                config = config.joining(withdraw(mayDiscard));
                break;
            } catch (IOException e) {
                if (clock.nanos() - deadline > 0) {
                    throw OperatorException.start(
                            "this node cannot rejoin: "
                                    + e.getMessage()
                                    + "; start a majority of the voters. If they are lost, see 'ashlar recovery start --help'."
                                    + (marker.contains(WENT_BACK)
                                            ? " Its Raft log was restored from an earlier image, so it must not vote before it has caught up"
                                            : " To start without rejoining, delete "
                                                    + files.rejoinMarker()),
                            e);
                }
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
        files.setRaftAside();
        discardedExports.forEach(ControlPlaneStart::deleteExports);
        files.delete(files.supersededMarker());
        LOG.info(
                "{} rejoins with an empty Raft log, and without a vote until it has caught up",
                config.node());
    }

    private static void deleteExports(ExportDirectory directory) {
        try {
            directory.deleteExports();
        } catch (IOException e) {
            LOG.warn("a state export of the discarded history remains: {}", e.toString());
        }
    }

    /** Returns the other voters. */
    private List<Voter> withdraw(boolean mayDiscard) throws IOException {
        Map.Entry<Long, List<Voter>> newest = repair.generationsOf(peers).lastEntry();
        if (newest == null) {
            throw new IOException(
                    "no node answers at " + peers.stream().map(Voter::raftAddress).toList());
        }
        generation = newest.getKey();
        long ownGeneration = Math.max(exportGeneration, repair.storedGeneration().orElse(0));
        if (generation < ownGeneration && !mayDiscard) {
            throw OperatorException.start(
                    "this node took part in a later recovery than the nodes that answer; start the recovered nodes, or delete "
                            + files.rejoinMarker()
                            + " and rejoin the others instead");
        }
        Voter leader =
                repair.leader(generation, newest.getValue())
                        .orElseThrow(() -> new IOException("the cluster has no leader"));
        if (!mayDiscard && (generation > 0 || history.hasHistory())) {
            ControlState state = repair.stateOf(generation, leader);
            if (generation > 0) {
                refuseNewerData(state);
            }
            history.check(generation, leader, state);
            if (generation > ownGeneration) {
                NewerData.checkNoneIsAbsent(devices.absent().get());
            }
        } else if (history.hasHistory()) {
            history.checkMayDiscard(repair.stateOf(generation, leader), devices.ids());
        }
        List<Voter> voters = repair.withdraw(generation, leader);
        if (generation > 0 || mayDiscard) {
            // Asked again: a leader that has changed its configuration has applied its whole log.
            adopt(repair.stateOf(generation, leader), mayDiscard);
        }
        return voters;
    }

    private void adopt(ControlState state, boolean mayDiscard) {
        for (ChunkDevice device : devices.working().get()) {
            StoredReplicas replicas = new StoredReplicas(device);
            if (mayDiscard) {
                replicas.discardNewer(state, history.divergesFrom(state));
            }
            replicas.adopt(state);
        }
        if (mayDiscard) {
            discardedExports = history.exportsOfOtherHistory(state);
        }
    }

    /** Refuses a rejoin whose catch-up would overwrite newer data. */
    private void refuseNewerData(ControlState recovered) {
        List<AuditEntry> changes =
                exportGeneration == generation
                        ? List.of()
                        : Lineage.missingChanges(known, recovered);
        newerData.checkRejoin(devices.working().get(), changes, recovered);
        // A recovery registers every surveyed device, but reads only one export of each node.
        checkLateDevices(devicesWithoutExport(_ -> true), recovered);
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
        AtomicBoolean isRejoining = new AtomicBoolean(Files.exists(files.rejoinMarker()));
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
            files.delete(files.rejoinMarker());
            LOG.info("{} has rejoined", config.node());
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted: {}", files.rejoinMarker(), Reason.of(e));
        }
    }
}
