package io.ashlar.node.recovery;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalRecovery;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.Admission;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.replication.service.StoredReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in a recovery, while it is in standby. Only the command that has asked last for its
 * inventory may continue, so a node that has run since is never stamped. Thread-safe.
 */
public final class RecoverySteps implements LocalRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(RecoverySteps.class);

    /** How long a node waits for the next step. It includes the slowest survey, and the prompt. */
    private static final Duration PAUSE_MAX = Duration.ofMinutes(30);

    private static final String REPEAT = "repeat 'ashlar recovery start'";

    private final NodeConfiguration configuration;

    private final Supplier<ControlPlaneStart> reader;
    private final Function<Admission, DeviceSet> devices;
    private final Clock clock;

    private ControlPlaneStart start;
    private Optional<UUID> run = Optional.empty();
    private long deadlineNanos;
    private boolean isLeaving;
    private boolean isStamped;

    /**
     * @param reader reads the node's disks anew
     */
    public RecoverySteps(
            NodeConfiguration configuration,
            Supplier<ControlPlaneStart> reader,
            Function<Admission, DeviceSet> devices,
            Clock clock) {
        this.configuration = configuration;

        this.reader = reader;
        this.devices = devices;
        this.clock = clock;
        this.start = reader.get();
    }

    /** The steps of a node that is not in standby: it only stops. */
    public static LocalRecovery ofRunningNode(
            UUID cluster, MetadataClient metadata, Runnable stop) {
        return step -> {
            checkCluster(step, cluster);
            if (!"inventory".equals(step.step())) {
                throw superseded();
            }
            if (!Boolean.TRUE.equals(step.stopCluster()) && hasLeader(metadata)) {
                throw ControlException.conflict(
                        "has_leader",
                        "the cluster has a Raft leader",
                        "see 'ashlar status'. To recover it all the same, stop the hosts, and add --stop-cluster");
            }
            stop.run();
            throw restarting();
        };
    }

    /** Waits for an election that is under way. */
    private static boolean hasLeader(MetadataClient metadata) {
        var index = new CompletableFuture<Long>();
        metadata.readBarrier(Runnable::run, index::complete);
        return index.join() >= 0;
    }

    private static void checkCluster(Schemas.RecoveryStep step, UUID cluster) {
        if (!cluster.equals(step.cluster())) {
            throw ControlException.invalid("it belongs to cluster " + cluster, "check its address");
        }
    }

    private static ControlException restarting() {
        return ControlException.unavailable("restarting", "the node is restarting", "try again");
    }

    private static ControlException superseded() {
        return ControlException.conflict(
                "stale", "it has restarted, or is in another recovery", REPEAT);
    }

    public synchronized boolean isAsked() {
        return run.isPresent();
    }

    /**
     * Whether the node should leave the standby; no step is accepted after that.
     *
     * @param hasLostLog whether the engine has refused the present Raft log
     * @param delay how long it stays after a recovery that was not applied
     * @throws NotReady with the reason to stay
     */
    public synchronized boolean mayLeave(boolean hasLostLog, Duration delay) {
        if (run.isPresent() && clock.nanos() - deadlineNanos < (isStamped ? 0 : delay.toNanos())) {
            throw new NotReady(
                    "this node has stopped for a recovery; let 'ashlar recovery start' finish, repeat it, or restart the node");
        }
        boolean wasStopped = run.isPresent();
        if (wasStopped) {
            run = Optional.empty();
            start = reader.get();
        }
        isLeaving = start.decide() || !hasLostLog || wasStopped;
        return isLeaving;
    }

    @Override
    public synchronized byte[] take(Schemas.RecoveryStep step) {
        checkCluster(step, configuration.cluster());
        if (isLeaving) {
            throw restarting();
        }
        if ("inventory".equals(step.step())) {
            run = Optional.of(ControlException.required(step.run(), "run"));
        } else if (!run.equals(Optional.ofNullable(step.run())) || run.isEmpty()) {
            throw superseded();
        }
        Set<DeviceId> listed = new HashSet<>();
        Optional.ofNullable(step.devices())
                .ifPresent(all -> all.forEach(id -> listed.add(new DeviceId(id))));
        try {
            Object found = take(step, listed);
            boolean isLast = Set.of("begin", "end").contains(step.step());
            deadlineNanos = clock.nanos() + (isLast ? 0 : PAUSE_MAX.toNanos());
            return SurveyJson.mapper().writeValueAsBytes(found);
        } catch (OperatorException | DeviceException e) {
            throw ControlException.conflict("device", "" + e.getMessage(), REPEAT);
        }
    }

    private Object take(Schemas.RecoveryStep step, Set<DeviceId> listed) {
        switch (ControlException.required(step.step(), "step")) {
            case "inventory" -> {
                start = reader.get();
                return inventory();
            }
            case "survey" -> {
                return survey(listed);
            }
            case "stamp" -> stamp(step, listed);
            case "begin" -> start.files.change(() -> begin(step, listed));
            case "end" -> {}
            default -> throw ControlException.invalid("there is no such step", REPEAT);
        }
        return true;
    }

    private NodeRecord record(SequencedMap<DeviceId, Long> sizes) {
        return configuration.record(0, new UUID(0, 0), sizes);
    }

    /** The newest state that this node has, for its status. */
    public synchronized ControlState newestState() {
        ControlState exported = start.known();
        return exported.isFounded() ? exported : log().map(SavedState::state).orElse(exported);
    }

    private Inventory inventory() {
        return new Inventory(
                record(new LinkedHashMap<>()),
                log(),
                start.repair.storedTimeline(),
                start.disks.devices);
    }

    private Optional<SavedState> log() {
        try {
            // A witness has no disks whose logs could show that its Raft log is outdated.
            if (configuration.layout().isWitness() && Files.exists(start.files.rejoinMarker())) {
                throw new IOException(
                        "this witness has not rejoined yet, so it may be an earlier image");
            }
            Optional<StateExport> log = start.repair.readLog();
            if (log.isPresent()
                    && log.get().state().timeline().divergesFrom(start.repair.storedTimeline())) {
                throw new IOException("a leader of another history has overwritten it");
            }
            return log.map(each ->
                    new SavedState(
                            each, "the Raft log of node " + configuration.node().value(), false));
        } catch (IOException e) {
            LOG.warn(
                    "a recovery cannot use the Raft log in {}: {}",
                    start.files.raft(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    private Survey survey(Set<DeviceId> listed) {
        Admission admission =
                start.disks.admit(each -> listed.contains(each.id()), OptionalLong.empty(), true);
        String key = start.config().credentials().map(own -> own.identity().key()).orElse("");
        try (DeviceSet opened = devices.apply(admission)) {
            List<Survey.Replica> replicas =
                    opened.working().parallelStream()
                            .flatMap(device ->
                                    new StoredReplicas(device).survey(listed::contains).stream())
                            .toList();
            return new Survey(record(opened.capacities()), key, replicas);
        }
    }

    private void stamp(Schemas.RecoveryStep step, Set<DeviceId> listed) {
        var founder = new NodeId(ControlException.required(step.founder(), "founder"));
        String raft = ControlException.required(step.founderRaft(), "founderRaft");
        long generation = ControlException.required(step.generation(), "generation");
        // First, so that the node cannot run in its former generation with some devices stamped.
        start.files.supersede(generation, new Voter(founder, raft));
        stampDevices(generation, listed);
    }

    private void stampDevices(long generation, Set<DeviceId> listed) {
        isStamped = true;
        for (Inventory.Device device : start.disks.usable()) {
            if (listed.contains(device.id())) {
                start.disks.stampOf(device).write(device.stamp().planning(generation));
            }
        }
        LOG.info(
                "{} takes part in the recovery of generation {}", configuration.node(), generation);
    }

    /** Makes this node the only voter of the new generation. */
    private void begin(Schemas.RecoveryStep step, Set<DeviceId> listed) throws IOException {
        MetadataFiles files = start.files;
        ControlState state = RecoveryFiles.readExport(files.recoveredState()).state();
        long generation = state.recovery().generation();
        if (!Objects.equals(step.generation(), generation)) {
            throw superseded();
        }
        Path draft = files.directory().resolve("raft.draft-" + generation);
        new ControlPlaneRepair(start.config().withDirectory(draft), List.of()).createLog(state);
        stampDevices(generation, listed);
        files.deleteMarkers();
        files.setRaftAside();
        Files.move(draft, files.raft(), StandardCopyOption.ATOMIC_MOVE);
        Files.delete(files.recoveredState());
    }
}
