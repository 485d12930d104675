package io.ashlar.simulation.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.OfflineReplicas;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A server or a witness. It takes the durable steps of a recovery and of a start in the order of
 * {@code RecoverySteps} and {@code ControlPlaneStart}, and may crash before each.
 */
final class RecoverableNode {
    private static final long TICK_NANOS = 250 * SimWorld.MILLI;

    final NodeId id;
    final boolean isWitness;
    final List<StampedDisk> disks = new ArrayList<>();
    boolean isPowered = true;

    private final RecoverableCluster cluster;
    private Optional<StateExport> raftLog = Optional.empty();
    private Timeline acted = Timeline.NONE;

    /** From its markers: it starts only to rejoin, in this generation or a later one. */
    private Optional<Long> awaited = Optional.empty();

    /** The disks that its next start formats. */
    private int emptyDisks;

    private long boots;
    private Life life;

    /** The generation for which it changes its disks. */
    private long writesFor;

    private record Life(
            Generation generation,
            SimProcess process,
            SimMetadata metadata,
            NodeProgram.Running program,
            List<StampedDisk> opened) {}

    RecoverableNode(RecoverableCluster cluster, int number, int disks) {
        this.cluster = cluster;
        id = new NodeId(number);
        isWitness = disks == 0;
        emptyDisks = disks;
    }

    boolean isUp() {
        return life != null;
    }

    boolean runsIn(Generation generation) {
        return isUp() && life.generation == generation;
    }

    ProcessId process() {
        return life.process.id();
    }

    List<StampedDisk> opened() {
        return isUp() ? life.opened : List.of();
    }

    /** The mounted disks that its process has left closed. */
    List<StampedDisk> foreign() {
        return mounted().stream().filter(disk -> isUp() && !life.opened.contains(disk)).toList();
    }

    List<StampedDisk> mounted() {
        return disks.stream().filter(disk -> disk.isMounted).toList();
    }

    void submit(PgRequest request, Consumer<PgReply> done) {
        life.program.groups().submit(request, life.process.shard("host"), done);
    }

    // The steps of a recovery.

    Inventory inventory() {
        boolean mayBeAnImage = isWitness && awaited.equals(Optional.of(0L));
        return new Inventory(
                record(0, List.of()),
                raftLog.filter(_ -> !mayBeAnImage)
                        .map(log -> new SavedState(log, "the Raft log of " + id, false)),
                acted,
                disks.stream().map(this::describe).toList());
    }

    private Inventory.Device describe(StampedDisk disk) {
        return disk.describe(
                raftLog.filter(log -> log.generation() == disk.stamp.generation()).isPresent()
                        ? acted
                        : Timeline.NONE);
    }

    Survey survey(Set<DeviceId> listed) {
        Predicate<DeviceId> isListed =
                cluster.mutant == RecoveryMutant.COUNTS_LOST_FRAGMENTS
                        ? _ -> true
                        : listed::contains;
        List<Survey.Replica> replicas = new ArrayList<>();
        among(listed)
                .forEach(disk -> offline(disk, stored -> replicas.addAll(stored.survey(isListed))));
        return new Survey(record(0, among(listed)), "", replicas);
    }

    List<StampedDisk> among(Set<DeviceId> listed) {
        return mounted().stream().filter(disk -> listed.contains(disk.id())).toList();
    }

    void stamp(long generation, Set<DeviceId> listed) {
        step("its marker");
        awaited = Optional.of(generation);
        stampDevices(generation, listed);
    }

    private void stampDevices(long generation, Set<DeviceId> listed) {
        writesFor = generation;
        among(listed).forEach(disk -> write(disk, disk.stamp.planning(generation)));
    }

    void begin(ControlState state, Set<DeviceId> listed) {
        stampDevices(state.recovery().generation(), listed);
        step("deleting its markers");
        awaited = Optional.empty();
        setLogAside();
        step("its new log");
        raftLog = Optional.of(new StateExport(state, cluster.millis(), 0));
        cluster.begin(state);
    }

    private void setLogAside() {
        step("setting its log aside");
        raftLog = Optional.empty();
        acted = Timeline.NONE;
    }

    private void write(StampedDisk disk, Stamp stamp) {
        step("the stamp of " + disk);
        cluster.foreignCheck.onStamp(disk, writesFor);
        disk.stamp = stamp;
    }

    private void onWrite(StampedDisk disk) {
        if (!isUp()) {
            step("a write to " + disk);
        }
        cluster.foreignCheck.onWrite(disk, writesFor);
    }

    private void step(String what) {
        cluster.beforeStep(this, what);
    }

    private void offline(StampedDisk disk, Consumer<StoredReplicas> work) {
        SimProcess process = newProcess();
        try {
            work.accept(OfflineReplicas.of(disk.contents, process));
        } finally {
            process.kill();
        }
    }

    // Starting and stopping.

    /** Starts as one of the first nodes of a cluster. */
    void found(Generation first) {
        run(first, List.of(), true);
        first.log().applySurely(registration());
    }

    /** Stops if it reaches a node of a later generation, and records that. */
    void checkGeneration() {
        cluster.newestSeenBy(this)
                .map(Generation::id)
                .filter(newest -> raftLog.filter(log -> log.generation() < newest).isPresent())
                .ifPresent(newest -> {
                    kill();
                    awaited = Optional.of(Math.max(newest, awaited.orElse(0L)));
                });
    }

    /** Does nothing while it waits for a leader. */
    void start() {
        checkGeneration();
        if (awaited.isEmpty() && raftLog.isPresent()) {
            Generation own = cluster.generation(raftLog.get().generation());
            run(own, enter(new Branch(own.id(), acted), raftLog.get().state()), false);
            return;
        }
        // A node without a log has had 'node rejoin'.
        long oldest = Math.max(awaited.orElse(0L), raftLog.map(StateExport::generation).orElse(0L));
        cluster.newestSeenBy(this)
                .filter(newest -> newest.id() >= oldest && cluster.reachesLeader(this, newest))
                .ifPresent(newest -> {
                    ControlState state = newest.state();
                    awaited = Optional.of(awaited.orElse(0L));
                    setLogAside();
                    run(newest, enter(new Branch(newest.id(), state.timeline()), state), true);
                });
    }

    private List<StampedDisk> enter(Branch branch, ControlState state) {
        writesFor = branch.generation();
        List<StampedDisk> admitted =
                mounted().stream()
                        .filter(disk ->
                                branch.includes(describe(disk))
                                        || cluster.mutant == RecoveryMutant.OPENS_FOREIGN_DEVICES)
                        .toList();
        for (StampedDisk disk : admitted) {
            disk.stamp.enter(
                    branch.generation(),
                    stamp -> write(disk, stamp),
                    () -> offline(disk, stored -> stored.adopt(state)));
        }
        return admitted;
    }

    private void run(Generation generation, List<StampedDisk> admitted, boolean joins) {
        List<StampedDisk> opened = new ArrayList<>(admitted);
        for (; emptyDisks > 0; emptyDisks--) {
            var disk =
                    new StampedDisk(
                            cluster.world, id, cluster.newDevice(), generation.id(), this::onWrite);
            cluster.foreignCheck.onFormatted(disk, generation.id());
            disks.add(disk);
            opened.add(disk);
        }
        SimProcess process = newProcess();
        if (joins) {
            generation.log().beginNextViewAt(id, generation.log().newestPosition());
        }
        SimMetadata metadata = generation.log().client(process);
        SimTransport transport = generation.network().transport(process);
        NodeProgram.Running program =
                cluster.program.start(
                        process,
                        transport,
                        metadata,
                        List.copyOf(
                                opened.stream().map(disk -> disk.contents.open(process)).toList()),
                        reason -> {
                            throw new AssertionError(id + " halts: " + reason);
                        });
        life = new Life(generation, process, metadata, program, List.copyOf(opened));
        cluster.note("%s starts in generation %s with %s", id, generation.id(), opened);
        store(metadata.state());
        metadata.guard(this::store, () -> {});
        transport.start(cluster.nodes.stream().map(node -> node.id).toList());
        program.begin();
        SimShard shard = process.shard("registration");
        shard.execute(() -> registerAndExport(shard));
    }

    /** A view may start before the end of the log. */
    private boolean store(ControlState state) {
        if (raftLog.isEmpty() || raftLog.get().state().index() <= state.index()) {
            List<Timeline.Segment> segments = state.timeline().segments();
            long term = segments.isEmpty() ? 0 : segments.getLast().term();
            raftLog = Optional.of(new StateExport(state, cluster.millis(), term));
            acted = state.timeline();
        }
        return true;
    }

    private void registerAndExport(SimShard shard) {
        if (life.metadata.state().isRegistered(process())) {
            awaited = Optional.empty();
            for (StampedDisk disk : life.opened) {
                cluster.foreignCheck.onWrite(disk, life.generation.id());
                disk.export = raftLog;
            }
        } else if (life.metadata.isInTouch()) {
            life.metadata.submit(registration(), shard, _ -> {});
        }
        shard.schedule(TICK_NANOS, () -> registerAndExport(shard));
    }

    private Command registration() {
        var announce =
                new ClusterCommand.Announce(
                        new ClusterCommand.RegisterNode(
                                record(process().incarnation(), life.opened)),
                        Build.CURRENT);
        return isWitness
                ? new ClusterCommand.DescribeNode(
                        announce, new NodeTraits(true, "", new TreeMap<>()))
                : announce;
    }

    private NodeRecord record(long incarnation, List<StampedDisk> devices) {
        String address = id + ":1";
        LinkedHashMap<DeviceId, Long> sizes = new LinkedHashMap<>();
        devices.forEach(disk -> sizes.put(disk.id(), 1L << 40));
        return new NodeRecord(
                id,
                incarnation,
                bootId(),
                id.toString(),
                new NodeRecord.Addresses(
                        isWitness ? "" : address, address, address, address, address),
                sizes,
                NodeRecord.AdminState.ACTIVE,
                NodeRecord.Settings.NONE);
    }

    private UUID bootId() {
        return new UUID(3 + boots, id.value());
    }

    private SimProcess newProcess() {
        return new SimProcess(
                cluster.world, new ProcessId(id, cluster.newIncarnation()), bootId(), 0);
    }

    void kill() {
        if (isUp()) {
            Life ending = life;
            life = null;
            ending.process.kill();
            ending.generation.network().processDied(ending.process);
        }
    }

    void reboot() {
        kill();
        boots++;
        disks.forEach(disk -> disk.contents.losePower());
    }

    void loseSystemDisk() {
        reboot();
        raftLog = Optional.empty();
        acted = Timeline.NONE;
        awaited = Optional.empty();
    }

    /** An empty disk takes its place at the next start. */
    void replace(StampedDisk disk) {
        kill();
        disks.remove(disk);
        emptyDisks++;
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
