package io.ashlar.simulation;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.faults.FaultInjector;
import io.ashlar.simulation.faults.FaultTarget;
import io.ashlar.simulation.faults.Replanner;
import io.ashlar.simulation.promises.Testbed;
import io.ashlar.simulation.space.SmallDisks;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.workload.Custody;
import io.ashlar.simulation.workload.Keeper;
import io.ashlar.simulation.workload.Ledger;
import io.ashlar.simulation.workload.PoolChanger;
import io.ashlar.simulation.workload.Region;
import io.ashlar.simulation.workload.RemappedHost;
import io.ashlar.simulation.workload.Remapper;
import io.ashlar.simulation.workload.Rival;
import io.ashlar.simulation.workload.Rivalry;
import io.ashlar.simulation.workload.RovingHost;
import io.ashlar.simulation.workload.SimulatedHost;
import io.ashlar.simulation.workload.SimulatedOwner;
import io.ashlar.simulation.workload.SnapshotWorkload;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.service.VolumeNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A whole cluster in one thread: servers, disks, network, control log, workloads and fault
 * injector.
 */
public final class SimulatedCluster
        implements FaultTarget,
                SimulatedHost.Targets,
                SnapshotWorkload.Cluster,
                CloneWorkload.Ground,
                Testbed {
    private static final long GROWTH_NANOS = 150 * SimWorld.MILLI;
    private static final long LIMITS_NANOS = 3 * SimWorld.SECOND;
    private static final int FIRST_HOST_ID = 1_001;
    private static final int FIRST_RIVAL_ID = 2_001;
    private static final int FIRST_KEEPER_ID = 3_001;
    private static final int FIRST_REMAPPED_ID = 4_001;
    private static final long LEASE_CHECK_NANOS = 7 * SimWorld.MILLI;
    private static final long SLOW_DISK_NANOS = 300 * SimWorld.MILLI;
    private static final long PLAN_NANOS = 700 * SimWorld.MILLI;

    private final SimWorld world;
    private final Options options;
    private final NodeProgram program;
    private final SimNetwork network;
    private final SimControlLog log;
    private final Invariants invariants = new Invariants(this);
    private final StripeInvariants stripes = new StripeInvariants(this);
    private final FenceInvariants fences = new FenceInvariants(this);
    private final Ledger ledger = new Ledger(invariants::onWriteDone, this::regroup);
    private final FaultInjector faults;
    private final TreeMap<NodeId, SimNode> nodes = new TreeMap<>();
    private final @Nullable SmallDisks smallDisks;
    private final Founding founding;
    private final List<VolumeId> volumes;
    private final List<Region> regions;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final List<RovingHost> rovingHosts = new ArrayList<>();
    private @Nullable Remapper remapper;
    private @Nullable SnapshotWorkload photographer;
    private @Nullable CloneWorkload grafter;
    private @Nullable PoolChanger poolChanger;
    private @Nullable CodeChanger codeChanger;
    private final Replanner replanner;
    private final TreeMap<PgId, PgConfig> formerConfigs = new TreeMap<>();
    private final Convergence convergence = new Convergence(this);
    private final Upgrades upgrades = new Upgrades(this);
    private List<SimNode.Life> lives = List.of();
    private boolean working = true;
    private boolean isRecovering;
    private boolean isHealing;

    public SimulatedCluster(long seed, Options options, NodeProgram program, boolean tracing) {
        this(new SimWorld(seed, tracing), 1, options, program);
    }

    /**
     * @param site distinguishes the clusters of one world
     */
    public SimulatedCluster(SimWorld world, int site, Options options, NodeProgram program) {
        this.world = world;
        this.options = options;
        this.program = program;
        this.network = new SimNetwork(world, options.network());
        this.log = new SimControlLog(world, network, options.log());
        this.replanner = new Replanner(world, this);
        this.faults = new FaultInjector(world, this, options.faults());
        this.smallDisks = options.operation().hasSmallDisks() ? SpaceView.smallDisks(this) : null;
        for (int i = 1; i <= options.cluster().nodes(); i++) {
            NodeId id = new NodeId(i);
            nodes.put(id, new SimNode(this, id, options.cluster().devicesPerNode()));
        }
        this.founding = Founding.of(options, site, world, log, nodes.values());
        this.volumes = founding.volumes();
        this.regions = founding.regions();
        fences.onState(log.newest());
        invariants.onFounded(log.newest());
        if (program.limitsChangeRecords()) {
            invariants.cost().onRecordsLimited();
        }
        log.observe(invariants::onState);
        log.observe(new JobInvariants()::onState);
        log.observe(new LayerInvariants(this, log.newest())::onState);
        log.observe(stripes::onState);
        log.observe(fences::onState);
        network.observe((from, to, message) -> {
            upgrades.check(from, message);
            invariants.cost().onSent(from, to, message);
            fences.onSent(from, to, message);
            convergence.onSent(message);
            smallDisks().ifPresent(disks -> disks.invariant().onSent(message));
        });
        upgrades.finalizeWhenPossible();
        log.observe(this::tellOfNewConfigurations);
        nodes.values().forEach(SimNode::start);
        world.after(LEASE_CHECK_NANOS, this::checkLeases);
        if (options.cluster().hasWitness()) {
            new LeaderTransfers(this).tick();
        }
        startLoad();
    }

    private void startLoad() {
        SimNode.Life first = nodes.firstEntry().getValue().life();
        if (first != null && first.program().volumes().isPresent()) {
            for (int i = 0; i < options.load().hosts(); i++) {
                int number = i;
                hosts.add(
                        new SimulatedHost(
                                network,
                                new NodeId(FIRST_HOST_ID + i),
                                this,
                                ledger,
                                ownerSettings(),
                                regions.stream()
                                        .filter(r -> r.chunk() % options.load().hosts() == number)
                                        .toList(),
                                i == 0 ? options.load().style() : options.load().neighbours()));
            }
            hosts.forEach(SimulatedHost::start);
            startRivals();
            startKeepers();
            startRemapper();
            startPhotographer();
        } else {
            world.after(PLAN_NANOS, this::plan);
        }
        if (options.load().growing()) {
            world.after(GROWTH_NANOS, this::grow);
        }
        if (options.load().grafts()) {
            grafter =
                    new CloneWorkload(
                            world,
                            this,
                            Founding.CHUNK_BYTES,
                            options.load().focus(),
                            options.cached());
            grafter.start();
        }
        if (options.load().changesPools()) {
            poolChanger = new PoolChanger(world, this::movableVolumes, log);
            poolChanger.start();
        }
        if (options.operation().encodes()) {
            codeChanger = new CodeChanger(this);
            codeChanger.start();
        }
        if (options.limited() && !hosts.isEmpty()) {
            limit();
        }
        if (options.cached() && !hosts.isEmpty() && world.random().chance(0.5)) {
            world.after(world.random().between(0, options.faultNanos()), this::harden);
        }
    }

    private List<VolumeId> movableVolumes() {
        List<VolumeId> all = new ArrayList<>(volumes);
        grafter().ifPresent(operator -> all.addAll(operator.movable()));
        return all;
    }

    private void startPhotographer() {
        if (options.load().snapshots()) {
            SnapshotWorkload operator =
                    new SnapshotWorkload(world, ledger.history(), regions, this);
            log.observe(operator::onState);
            operator.start();
            photographer = operator;
        }
    }

    private void startRivals() {
        VolumeId volume = founding.foughtOver();
        if (volume == null) {
            return;
        }
        Rivalry rivalry = new Rivalry(world);
        ReservationType type =
                world.random().chance(0.5)
                        ? ReservationType.EXCLUSIVE_ACCESS_REGISTRANTS_ONLY
                        : ReservationType.WRITE_EXCLUSIVE_REGISTRANTS_ONLY;
        startRoving(
                pair(FIRST_RIVAL_ID), id -> new Rival(network, id, this, volume, rivalry, type));
    }

    private void startKeepers() {
        VolumeId volume = founding.kept();
        if (volume == null) {
            return;
        }
        Custody custody = new Custody(world);
        startRoving(pair(FIRST_KEEPER_ID), id -> new Keeper(network, id, this, volume, custody));
    }

    private void startRemapper() {
        VolumeId volume = founding.remapped();
        if (volume == null) {
            return;
        }
        List<NodeId> ids = pair(FIRST_REMAPPED_ID);
        Remapper operator = new Remapper(world, log, volume, ids, this::fencingEndpoint);
        operator.start();
        startRoving(ids, id -> new RemappedHost(network, id, this, volume, operator));
        remapper = operator;
    }

    private static List<NodeId> pair(int firstId) {
        return List.of(new NodeId(firstId), new NodeId(firstId + 1));
    }

    private void startRoving(List<NodeId> ids, Function<NodeId, RovingHost> host) {
        List<RovingHost> created = ids.stream().map(host).toList();
        rovingHosts.addAll(created);
        created.forEach(RovingHost::start);
    }

    private Optional<Remapper.Endpoint> fencingEndpoint() {
        return onRandomNode((life, node) ->
                new Remapper.Endpoint(node.fencing(), life.process().shard("remapper")));
    }

    /** Empty if no node is up, or the program serves no volumes. */
    private <T> Optional<T> onRandomNode(BiFunction<SimNode.Life, VolumeNode, T> access) {
        return Optional.ofNullable(randomLife())
                .flatMap(life ->
                        life.program().volumes().map(layer -> access.apply(life, layer.node())));
    }

    /** The process of a random node that is up; null if none is. */
    private SimNode.@Nullable Life randomLife() {
        List<NodeId> up =
                nodes().stream().filter(node -> isUp(node) && !simNode(node).isWitness()).toList();
        return up.isEmpty() ? null : simNode(world.random().pick(up)).life();
    }

    @Override
    public SimulatedHost.@Nullable Target at(NodeId node) {
        SimNode.Life life = simNode(node).life();
        return life == null || simNode(node).isWitness()
                ? null
                : life.program()
                        .volumes()
                        .map(layer -> new SimulatedHost.Target(life.process(), layer.iscsi()))
                        .orElse(null);
    }

    @Override
    public ControlState newest() {
        return log.newest();
    }

    @Override
    public SnapshotWorkload.@Nullable Access access() {
        return onRandomNode((life, node) ->
                        new SnapshotWorkload.Access(
                                node.snapshots(),
                                life.program().groups(),
                                life.process().shard("photographer")))
                .orElse(null);
    }

    @Override
    public CloneWorkload.@Nullable Tools tools() {
        SimNode.Life life = randomLife();
        return life == null
                ? null
                : new CloneWorkload.Tools(
                        life.process(), life.program().groups(), life.process().shard("grafter"));
    }

    @Override
    public Outcome submit(Command command) {
        return log.applyNow(command);
    }

    @Override
    public void delete(VolumeId volume, long layer) {
        if (!PoolMoves.needs(log.newest(), volume, layer)) {
            log.applySurely(new SnapshotCommand.DeleteSnapshot(volume, layer));
        }
    }

    @Override
    public void freeze(String name) {
        freeze(volumes, name);
    }

    private void freeze(List<VolumeId> frozen, String name) {
        log.applySurely(
                new SnapshotCommand.TakeSnapshots(
                        frozen.stream()
                                .map(log.newest().volumes()::get)
                                .map(volume ->
                                        new SnapshotCommand.TakeSnapshots.Part(
                                                volume.id(), volume.accessEpoch()))
                                .toList(),
                        name,
                        0));
    }

    /*     * Makes the groups reclaim blocks overwritten since a pool move, a durability change or a
     * recovery opened a layer; they would otherwise take up to an hour.
     */
    void freezeForAMoment() {
        if (options.load().changesPools()
                || options.cached()
                || options.operation().recovers()
                || (options.operation().encodes() && !hosts.isEmpty())) {
            freezeForAMoment(volumes);
        }
    }

    /** A recovery also opens a layer in the volumes of the reservation and mapping workloads. */
    void freezeOthersForAMoment() {
        List<VolumeId> others =
                log.newest().volumes().keySet().stream()
                        .filter(id -> !volumes.contains(id))
                        .toList();
        if (options.operation().recovers() && !others.isEmpty()) {
            freezeForAMoment(others);
        }
    }

    private void freezeForAMoment(List<VolumeId> frozen) {
        freeze(frozen, "last");
        for (VolumeId volume : frozen) {
            VolumeRecord record = log.newest().volumes().get(volume);
            if (record != null) {
                record.layers().snapshots().keySet().forEach(layer -> delete(volume, layer));
            }
        }
    }

    @Override
    public List<NodeId> hosts() {
        return hosts.stream().map(SimulatedHost::id).toList();
    }

    /** An operator makes volumes larger, by less than a chunk at a time. */
    private void grow() {
        boolean isSmall = false;
        for (VolumeId volume : volumes) {
            isSmall |= growTo(volume, Founding.GROWTH_BYTES);
        }
        if (isSmall) {
            world.after(GROWTH_NANOS, this::grow);
        }
    }

    /** Whether it can still grow. */
    private boolean growTo(VolumeId volume, long byBytes) {
        VolumeRecord record = log.newest().volumes().get(volume);
        if (record == null || record.bytes() == Founding.fullBytes(options)) {
            return false;
        }
        long bytes = Math.min(Founding.fullBytes(options), record.bytes() + byBytes);
        log.applySurely(new VolumeCommand.GrowVolume(volume, record.bytes(), bytes));
        return bytes < Founding.fullBytes(options);
    }

    /** Keeps changing the QoS limits, to less than hosts demand, until the fault phase ends. */
    private void limit() {
        if (isHealing) {
            return;
        }
        log.applySurely(
                new ClusterCommand.LimitPool(log.newest().pools().firstKey(), randomLimits()));
        volumes.forEach(
                volume -> log.applySurely(new VolumeCommand.LimitVolume(volume, randomLimits())));
        prioritize();
        world.after(world.random().between(100 * SimWorld.MILLI, LIMITS_NANOS), this::limit);
    }

    /** Changes the weights, under a latency target that cannot be met. */
    private void prioritize() {
        log.applySurely(new ClusterCommand.SetPoolLatency(log.newest().pools().firstKey(), 500));
        for (VolumeId volume : volumes) {
            int weight = 1 + Math.floorMod(log.newest().index() * 397, VolumePriority.WEIGHT_MAX);
            log.applySurely(
                    new VolumeCommand.PrioritizeVolume(
                            volume, new VolumePriority(weight, weight % 2 * 10L)));
        }
    }

    /** Switches the first volume to sync durability. */
    private void harden() {
        VolumeId volume = volumes.getFirst();
        SnapshotWorkload.Access camera = access();
        VolumeRecord record = log.newest().volumes().get(volume);
        if (camera == null
                || record == null
                || record.traits().durability() == Durability.SYNC
                || isHealing) {
            return;
        }
        camera.snapshots()
                .change(
                        List.of(volume),
                        held ->
                                new VolumeCommand.HardenVolume(
                                        volume, held.getOrDefault(volume, 0L)),
                        camera.shard(),
                        outcome -> world.trace("%s promises more: %s", volume, outcome));
        world.after(SimWorld.SECOND, this::harden);
    }

    private QosLimits randomLimits() {
        return new QosLimits(
                world.random().pick(List.of(0L, QosLimits.IOPS_MIN, 4 * QosLimits.IOPS_MIN)),
                world.random().pick(List.of(0L, QosLimits.BYTES_MIN)),
                world.random().nextInt(2));
    }

    private PgId regroup(PgId pg, long chunk) {
        Pool pool = log.newest().pools().get(pg.pool());
        return pool == null ? pg : pool.striping().regroup(pg, chunk);
    }

    private void tellOfNewConfigurations(ControlState state) {
        for (PgConfig config : state.placementGroups().values()) {
            if (config.index() != state.index()) {
                continue;
            }
            PgConfig former = formerConfigs.put(config.id(), config);
            if (config.epoch() == config.primaryEpoch()) {
                faults.onNewPrimary(config.primary());
                if (former != null && config.members().containsKey(former.primary())) {
                    faults.onHandOver(former.primary());
                }
            }
            if (former != null && config.members().size() > former.members().size()) {
                TreeSet<NodeId> added = new TreeSet<>(config.members().keySet());
                added.removeAll(former.members().keySet());
                faults.onNewMember(added.first(), config.members().keySet());
            }
        }
    }

    private void checkLeases() {
        if (log.hasForked()) {
            return; // each history has primaries and owners of its own
        }
        invariants.checkLeases();
        for (SimNode.Life life : lives) {
            life.program().scrubs().ifPresent(invariants::checkConsistent);
        }
        fences.checkCertificates();
        world.after(LEASE_CHECK_NANOS, this::checkLeases);
    }

    /**
     * Lets another node take over each volume whose owner is gone, as host I/O or an operator
     * would.
     */
    private void plan() {
        for (VolumeId volume : volumes) {
            VolumeRecord record = log.newest().volumes().get(volume);
            if (record != null && !isProcess(record)) {
                List<NodeId> up = nodes().stream().filter(this::isUp).toList();
                if (!up.isEmpty()) {
                    moveOwner(volume, world.random().pick(up));
                }
            }
        }
        world.after(PLAN_NANOS, this::plan);
    }

    boolean isProcess(VolumeRecord record) {
        SimNode.Life life = simNode(record.owner().node()).life();
        return life != null && life.process().id().equals(record.owner());
    }

    // Accessors for the simulation's components.

    @Override
    public SimWorld world() {
        return world;
    }

    Options options() {
        return options;
    }

    NodeProgram program() {
        return program;
    }

    @Override
    public SimControlLog log() {

        return log;
    }

    @Override
    public Replanner planner() {
        return replanner;
    }

    public FaultInjector faults() {
        return faults;
    }

    public Convergence convergence() {
        return convergence;
    }

    List<SimulatedHost> simHosts() {
        return hosts;
    }

    Optional<SnapshotWorkload> photographer() {
        return Optional.ofNullable(photographer);
    }

    Optional<SmallDisks> smallDisks() {
        return Optional.ofNullable(smallDisks);
    }

    Optional<CloneWorkload> grafter() {
        return Optional.ofNullable(grafter);
    }

    public Optional<Remapper> remapper() {
        return Optional.ofNullable(remapper);
    }

    public List<Region> regions() {
        return regions;
    }

    StripeInvariants stripes() {
        return stripes;
    }

    Invariants invariants() {
        return invariants;
    }

    public Ledger ledger() {
        return ledger;
    }

    SimulatedOwner.Settings ownerSettings() {
        return options.owner(regions);
    }

    Iterable<SimNode> simNodes() {
        return nodes.values();
    }

    /** The processes of the nodes that are up. */
    List<SimNode.Life> lives() {
        return lives;
    }

    /** A node's process has started or ended. */
    void onLifeChanged() {
        lives = nodes.values().stream().map(SimNode::life).filter(Objects::nonNull).toList();
    }

    Stream<SimulatedOwner> owners() {
        return lives().stream().map(SimNode.Life::owner).filter(Objects::nonNull);
    }

    @Override
    public List<SimDisk> disksOf(NodeId node) {
        return simNode(node).disks();
    }

    @Override
    public Optional<SimProcess> runningOn(NodeId node) {
        return Optional.ofNullable(simNode(node).life())
                .map(SimNode.Life::process)
                .filter(SimProcess::isRunning);
    }

    @Override
    public void stopGracefully(NodeId node) {
        SimNode.Life life = simNode(node).life();
        if (life != null && life.program().groups() instanceof ReplicationNode groups) {
            boolean[] isSealed = new boolean[1];
            groups.sealFragments(() -> isSealed[0] = true);
            world.runUntil(() -> isSealed[0], 5 * SimWorld.SECOND);
        }
        kill(node);
    }

    @Override
    public void putBack(NodeId node, Map<SimDisk, SimDisk.Image> images) {
        cutPower(node);
        images.forEach((disk, image) -> {
            disk.restore(image);
            stripes.onPutBack(disk);
        });
    }

    @Override
    public Map<ChunkId, StripeMap> mapsOn(SimDisk disk, PgId pg) {
        return StripeInvariants.mapsOf(disk, pg);
    }

    SimNode simNode(NodeId id) {
        return Objects.requireNonNull(nodes.get(id), "a node of this cluster");
    }

    @Nullable SimDisk disk(DeviceId id) {
        for (SimNode node : nodes.values()) {
            for (SimDisk disk : node.disks()) {
                if (disk.id().equals(id)) {
                    return disk;
                }
            }
        }
        return null;
    }

    // Operations for the fault injector.

    @Override
    public List<NodeId> nodes() {
        return List.copyOf(nodes.keySet());
    }

    @Override
    public List<VolumeId> volumes() {
        return volumes;
    }

    @Override
    public SimNetwork network() {
        return network;
    }

    @Override
    public boolean isUp(NodeId node) {
        return simNode(node).isUp();
    }

    @Override
    public NodeId owner(VolumeId volume) {
        VolumeRecord record = log.newest().volumes().get(volume);
        return record == null ? nodes().getFirst() : record.owner().node();
    }

    @Override
    public List<NodeId> primaries() {
        return log.newest().placementGroups().values().stream()
                .map(PgConfig::primary)
                .distinct()
                .toList();
    }

    @Override
    public List<NodeId> bystanders() {
        ControlState state = log.newest();
        List<NodeId> found = new ArrayList<>(nodes().stream().filter(this::isUp).toList());
        state.volumes().values().forEach(volume -> found.remove(volume.owner().node()));
        state.placementGroups().values().forEach(g -> found.removeAll(g.members().keySet()));
        return found;
    }

    @Override
    public Optional<NodeId> teacher() {
        return lives().stream()
                .filter(life -> life.program().isTeaching())
                .map(SimNode.Life::node)
                .findFirst();
    }

    @Override
    public void kill(NodeId node) {
        simNode(node).kill();
    }

    @Override
    public void cutPower(NodeId node) {
        simNode(node).cutPower();
        simNode(node).disks().forEach(invariants::reloaded);
    }

    @Override
    public void restart(NodeId node) {
        if (isRecovering) {
            return;
        }
        SimNode host = simNode(node);
        host.disks().forEach(invariants::reloaded);
        host.start();
        owners().forEach(owner -> owner.setWorking(working));
    }

    @Override
    public void pause(NodeId node) {
        SimNode.Life life = simNode(node).life();
        if (life != null) {
            world.trace("%s is paused", life.process());
            life.process().pause();
        }
    }

    @Override
    public void pauseInStep(NodeId node) {
        SimNode.Life life = simNode(node).life();
        if (life != null) {
            world.trace("%s is paused in its next step", life.process());
            life.process().pauseInStep();
        }
    }

    @Override
    public void resume(NodeId node) {
        SimNode.Life life = simNode(node).life();
        if (life != null) {
            world.trace("%s goes on", life.process());
            life.process().resume();
        }
    }

    @Override
    public void freezeView(NodeId node, long nanos) {
        SimNode.Life life = simNode(node).life();
        if (life != null) {
            life.metadata().freeze(nanos);
        }
    }

    @Override
    public void moveOwner(VolumeId volume, NodeId to) {
        simNode(to).takeOwnership(volume);
    }

    @Override
    public void planMove(VolumeId volume, NodeId to) {
        VolumeRecord record = log.newest().volumes().get(volume);
        SimNode.Life life = record == null ? null : simNode(record.owner().node()).life();
        if (life != null
                && life.program().volumes().orElse(null) instanceof NodeProgram.Volumes layer) {
            layer.node()
                    .moves()
                    .move(
                            volume,
                            to,
                            life.process().shard("moves"),
                            result -> world.trace("%s to %s: %s", volume, to, result));
        }
    }

    @Override
    public boolean upgradeNode() {
        return upgrades.upgradeNext();
    }

    @Override
    public void slowDownDisk(NodeId node) {
        world.random().pick(simNode(node).disks()).slowDown(SLOW_DISK_NANOS);
    }

    @Override
    public void moveReplicas(NodeId node) {
        simNode(node).moveReplicas();
    }

    @Override
    public void hangDisk(NodeId node, long nanos) {
        simNode(node).disks().forEach(disk -> disk.hang(nanos));
    }

    /** Hangs the reads of the node's disks for this long. Writes still complete. */
    public void hangDiskReads(NodeId node, long nanos) {
        simNode(node).disks().forEach(disk -> disk.hangReads(nanos));
    }

    @Override
    public void fillDisk(NodeId node, boolean nearlyFull, boolean full) {
        simNode(node).disks().forEach(disk -> disk.setFull(nearlyFull, full));
    }

    @Override
    public void flipBits(NodeId node) {
        world.random().pick(simNode(node).disks()).flipBits();
    }

    @Override
    public boolean replaceDisk(NodeId node) {
        SimNode host = simNode(node);
        int index = world.random().nextInt(host.disks().size());
        if (isLastCopy(node, host.disks().get(index).id())) {
            return false;
        }
        cutPower(node);
        host.replaceDisk(index);
        world.trace("disk %s: replaced by an empty one", node);
        return true;
    }

    /** Whether losing a disk might lose data that no other member of a group has. */
    private boolean isLastCopy(NodeId node, DeviceId device) {
        for (PgConfig config : log.newest().placementGroups().values()) {
            Member member = config.members().get(node);
            if (member != null
                    && member.device().equals(device)
                    && (config.members().size() < 2 || log.hasProposals())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean failDisk(NodeId node) {
        SimDisk disk = world.random().pick(simNode(node).disks());
        if (disk.hasFailed() || isLastCopy(node, disk.id())) {
            return false;
        }
        disk.fail("I/O error");
        return true;
    }

    @Override
    public void replaceFailedDisks(NodeId node) {
        SimNode host = simNode(node);
        for (int i = 0; i < host.disks().size(); i++) {
            SimDisk disk = host.disks().get(i);
            if (disk.hasFailed()) {
                cutPower(node);
                // It may have become the only member since; then it must be revived.
                if (isLastCopy(node, disk.id())) {
                    disk.revive();
                } else {
                    host.replaceDisk(i);
                    world.trace("disk %s: replaced by an empty one, since it failed", node);
                }
            }
        }
    }

    /** The process has halted itself; restarts it, as systemd would. */
    void processFailed(SimProcess process, String reason) {
        world.trace("%s gives up: %s", process, reason);
        NodeId node = process.id().node();
        world.after(
                0,
                () -> {
                    SimNode.Life life = simNode(node).life();
                    if (life != null && life.process() == process) {
                        kill(node);
                        world.after(
                                world.random().between(SimWorld.SECOND, 3 * SimWorld.SECOND),
                                () -> {
                                    if (!isUp(node)) {
                                        restart(node);
                                    }
                                });
                    }
                });
    }

    // The phases of a run.

    /** Runs the fault phase, after one second without faults. */
    public void runWithFaults() {
        world.runFor(SimWorld.SECOND);
        faults.start();
        long leftNanos = options.faultNanos();
        if (options.operation().recovers()) {
            long beforeNanos = world.random().between(0, leftNanos);
            world.runFor(beforeNanos);
            leftNanos -= beforeNanos;
            faults.suspendDuring(this::recover);
        }
        world.runFor(leftNanos);
        faults.stop();
    }

    private void recover() {
        isRecovering = true;
        new Recoveries(this).recover();
        isRecovering = false;
        nodes().forEach(this::restart);
    }

    /** Ends all faults, and starts every node that is down. */
    public void healAllFaults() {
        volumes.forEach(volume -> growTo(volume, Founding.fullBytes(options)));
        isHealing = true;
        if (options.limited()) {
            log.newest()
                    .qos()
                    .latencyTargets()
                    .keySet()
                    .forEach(pool -> log.applySurely(new ClusterCommand.SetPoolLatency(pool, 0)));
            log.newest()
                    .pools()
                    .keySet()
                    .forEach(pool ->
                            log.applySurely(new ClusterCommand.LimitPool(pool, QosLimits.NONE)));
            volumes.forEach(volume ->
                    log.applySurely(new VolumeCommand.LimitVolume(volume, QosLimits.NONE)));
        }
        world.trace("--- everything heals");
        if (poolChanger != null) {
            poolChanger.stop(!hosts.isEmpty());
        }
        if (codeChanger != null) {
            codeChanger.stop();
        }
        network.healAll();
        log.unblockAll();
        smallDisks().ifPresent(SmallDisks::end);
        replanner.calmDown();
        upgrades.upgradeAll();
        for (SimNode node : nodes.values()) {
            node.disks().forEach(disk -> disk.slowDown(0));
            fillDisk(node.id(), false, false);
            if (node.lacksDisks()) {
                replaceFailedDisks(node.id());
            }
            if (node.isUp()) {
                resume(node.id());
            } else {
                restart(node.id());
            }
        }
    }

    /** A test has made intact replicas differ, so a scrub may find that. */
    public void expectInconsistencies() {
        invariants.expectInconsistencies();
    }

    /** Cuts power to all nodes at once, and restarts them. */
    public void cutAllPower() {
        world.trace("--- all power goes");
        nodes().forEach(this::cutPower);
        world.runFor(world.random().between(0, 2 * SimWorld.SECOND));
        for (NodeId node : nodes()) {
            world.runFor(world.random().between(0, 500 * SimWorld.MILLI));
            restart(node);
        }
    }

    boolean isWorking() {
        return working;
    }

    public void setWorking(boolean working) {
        this.working = working;
        owners().forEach(owner -> owner.setWorking(working));
        hosts.forEach(host -> host.setWorking(working));
        rovingHosts.forEach(host -> host.setWorking(working));
        photographer().ifPresent(operator -> operator.setWorking(working));
        grafter().ifPresent(operator -> operator.setWorking(working));
    }

    /** Writes, reads, configurations and faults so far. */
    public RunStatistics statistics() {
        long reconfigurations = 0;
        long leads = 0;
        for (PgConfig config : log.newest().placementGroups().values()) {
            reconfigurations += config.epoch() - 1;
            leads += config.primaryEpoch() > 1 ? 1 : 0;
        }
        long takeovers =
                log.newest().volumes().values().stream()
                        .mapToLong(it -> it.accessEpoch() - 1)
                        .sum();
        return new RunStatistics(
                1,
                ledger.history().doneWrites(),
                ledger.history().doneReads(),
                reconfigurations,
                leads,
                takeovers,
                faults.injected(),
                world.stepCount());
    }
}
