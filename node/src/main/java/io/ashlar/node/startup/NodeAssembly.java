package io.ashlar.node.startup;

import io.ashlar.backup.store.StoreLocation;
import io.ashlar.common.HostPort;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Shard;
import io.ashlar.common.preflight.Finding;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.BackupScheduler;
import io.ashlar.control.backups.BackupWorkers;
import io.ashlar.control.backups.BaseImages;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.backups.RestorePins;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.checks.SlowChecks;
import io.ashlar.control.contents.ImportHost;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.mirrors.MirrorWorkers;
import io.ashlar.control.snapshots.SnapshotScheduler;
import io.ashlar.control.tasks.Task;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.control.volumes.LayerOpener;
import io.ashlar.control.volumes.OwnerBalancer;
import io.ashlar.http.ApiServer;
import io.ashlar.http.client.HttpPeerClient;
import io.ashlar.http.client.HttpPeers;
import io.ashlar.http.nbd.NbdServer;
import io.ashlar.http.routes.AdminApi;
import io.ashlar.http.support.Diagnostics;
import io.ashlar.iscsi.IscsiTarget;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.engine.Generation;
import io.ashlar.metadata.healing.ControlLoop;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.healing.VoterLoop;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.UcxSettings;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.devices.DeviceBalancer;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.devices.DrainProgress;
import io.ashlar.node.devices.UsageRecorder;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.history.HistoryStore;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.logging.PlacementLog;
import io.ashlar.node.metrics.Metrics;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.StateExports;
import io.ashlar.node.services.DataLaneHealth;
import io.ashlar.node.services.KeyRing;
import io.ashlar.node.services.MetadataReserve;
import io.ashlar.node.services.RebuildMeter;
import io.ashlar.node.services.ScrubProgress;
import io.ashlar.node.services.SocketBuffers;
import io.ashlar.node.services.StallWatchdog;
import io.ashlar.node.smart.DiskMonitor;
import io.ashlar.node.smart.SmartReports;
import io.ashlar.node.warmup.WarmUp;
import io.ashlar.nvme.NvmeTarget;
import io.ashlar.replication.faults.StallDetector;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.replication.transport.Ucx;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import io.ashlar.volume.service.VolumeNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up the whole node, and defines the order in which its components start. They stop in
 * reverse order: roles are handed off first, then hosts are disconnected, and stores close last.
 *
 * <pre>
 * directory, devices         ownership and generation are checked before anything is written
 * control plane              Ratis and the replicated state
 * loops, transport           the data path, liveness and control threads
 * groups, volumes            they register their messages, then the transport starts
 * registration, bootstrap    this process joins the control state
 * targets, API               last, because clients connect to them
 * </pre>
 */
final class NodeAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);
    private static final Duration CONTROL_TICK = Duration.ofSeconds(1);
    private static final long DEVICE_WATCH_NANOS = 250_000_000L;

    private final NodeConfiguration configuration;
    private final Consumer<OperatorException> fatal;
    private final NodeProcess.Modes modes;
    private final LocalChecks checks;
    private final Components components;
    private final BootTimeClock clock;
    private final Environment env;
    private final RandomSource random;
    private final TaskRunner tasks;

    /**
     * @param fatal called with the reason when the running node must exit
     */
    NodeAssembly(
            NodeConfiguration configuration,
            Components components,
            Consumer<OperatorException> fatal,
            NodeProcess.Modes modes) {
        this.configuration = configuration;
        this.components = components;
        this.fatal = fatal;
        this.modes = modes;
        checks = new LocalChecks(configuration.node());
        clock = components.clock;
        env = components.env;
        random = env.random();
        tasks = components.tasks;
    }

    private <T extends AutoCloseable> T opened(String name, T part) {
        return components.opened(name, part);
    }

    private void run(Task task) {
        components.run(task);
    }

    /** What a node has before it talks to others. */
    private record Base(
            DescriptorBudget descriptors,
            LocalHealth health,
            Optional<Ucx> ucx,
            UUID bootId,
            NodeDirectory directory,
            DeviceSet devices,
            ProcessId self,
            KeyRing keys,
            Optional<NodeSecurity> security,
            ControlPlaneStart start) {}

    /**
     * @param shard runs the control loops
     */
    private record Data(
            DataPath path,
            DataPath.Shared shared,
            Repositories repositories,
            StallWatchdog stalls,
            Shard shard) {}

    /**
     * @param hasWaited whether the node has just seen the finalize, which its snapshot may lack
     * @throws OperatorException if the node cannot start
     */
    void start(boolean hasWaited) {
        Base base = openBase();
        ControlPlane control = ControlPlane.start(components, base.start, base.self, base.security);
        ControlState stored = control.metadata().state();
        if (!hasWaited && stored.isFounded() && stored.versions().isTooOldToServe()) {
            modes.awaitFinalize();
            return;
        }
        startExports(base, control);
        Data data = startDataPath(base, control);
        followState(base, control.metadata(), data);
        startGroupsAndVolumes(base, control, data);
        Registration registration = register(base, control.metadata(), data.shard);
        VoterLoop votes = startControlLoops(control, data);
        startSchedulers(base.self, control.metadata(), data);
        DiskMonitor disks = startDiskTasks(base, control.metadata(), data.path.groups());
        serve(base, control, data, registration, votes, disks);

        VolumeMoves moves = data.path.volumes().moves();
        var shutdown =
                new GracefulShutdown(
                        base.self,
                        control.metadata(),
                        control.server(),
                        data.path.groups(),
                        moves,
                        clock::nanos);
        opened("graceful shutdown", shutdown::run);
        logUp(base.self, configuration.addresses().advertisedRdma());
    }

    private Base openBase() {
        DescriptorBudget descriptors = DescriptorBudget.ofThisProcess(configuration);
        List<Finding> findings = Preflight.check(configuration);
        LocalHealth health =
                opened("health", new LocalHealth(configuration, findings, descriptors, clock));
        health.add(() -> tasks.conditions(checks));
        Optional<Ucx> ucx = configuration.ucx().map(settings -> opened("UCX", openUcx(settings)));
        UUID bootId = BootId.read();
        Path home = configuration.metadataDirectory();
        var directory = opened("directory", configuration.openDirectory());
        run(new MetadataReserve(home).task());
        Optional<NodeSecurity> security = NodeSecurity.open(configuration, clock);
        var start =
                new ControlPlaneStart(
                        configuration, directory, ControlPlane.configOf(configuration, security));
        var devices =
                DeviceSet.open(
                        configuration,
                        directory,
                        start.prepare(),
                        descriptors.indexFiles(),
                        clock,
                        random);
        opened("devices", devices);
        start.enter(devices.working());
        long incarnation = directory.nextIncarnation(env.millis(), random);
        ProcessId self = new ProcessId(configuration.node(), incarnation);
        LOG.info("{} starts in cluster {}", self, configuration.cluster());

        KeyRing keys = KeyRing.open(configuration.keyFile());
        run(keys.task());
        return new Base(
                descriptors, health, ucx, bootId, directory, devices, self, keys, security, start);
    }

    private void startExports(Base base, ControlPlane control) {
        MetadataServer server = control.server();
        MetadataClient metadata = control.metadata();
        LongSupplier term = () -> server.status().term();
        var exports =
                new StateExports(configuration, base.self, metadata, term, base.devices::all, env);
        opened("backups", exports.start(tasks));
        base.health.add(() -> checks.backups(exports.problems()));
        base.health.add(() -> checks.stateSnapshots(server.snapshotProblem()));
    }

    private Data startDataPath(Base base, ControlPlane control) {
        MetadataClient metadata = control.metadata();
        Shards loops = opened("loops", Shards.create(configuration.eventLoops(), "ashlar"));
        Shards otherShards = opened("shards", Shards.create(2, "node"));
        EventLoopShard liveness = otherShards.get(0);
        Shard shard = otherShards.get(1);
        var repositories = new Repositories(base.keys::keys, StoreLocation::open, env.clock());
        var images = new BaseImages(configuration.node(), metadata::state, repositories, env);
        opened("base images", images);
        opened("base images' state", metadata.watch(shard, images::onState)::run);
        base.health.add(images::conditions);
        var pins = new RestorePins(configuration.node(), metadata::state, repositories, env);
        run(pins.task());
        base.health.add(pins::conditions);
        SocketBuffers sockets = new SocketBuffers(SocketBuffers.LIMITS);
        opened("socket buffers", sockets.start(shard)::run);

        UUID generation = Generation.id(configuration.cluster(), control.start().generation());
        var tls = base.security.map(part -> part.transport(metadata));
        var shared = new DataPath.Shared(clock, random, base.keys, images, sockets);
        var node =
                new DataPath.Node(
                        configuration,
                        base.self,
                        generation,
                        metadata,
                        base.devices,
                        tls,
                        base.ucx);
        var threads =
                new DataPath.Threads(
                        loops, liveness, EventLoopShard::haltOnBug, NodeAssembly::halt);
        var path = new DataPath(node, shared, threads);
        TcpTransport transport = opened("transport", path.transport());
        startTransport(transport);
        StallDetector detector = stallDetector(control.server(), loops, liveness, shard);
        var stalls =
                new StallWatchdog(detector, transport::suspendLiveness, control.server()::stepDown);
        run(stalls.task());
        return new Data(path, shared, repositories, stalls, shard);
    }

    /** Passes changes of the control state on to the parts that do not watch it themselves. */
    private void followState(Base base, MetadataClient metadata, Data data) {
        BiConsumer<String, Consumer<ControlState>> watch =
                (name, watcher) -> opened(name, metadata.watch(data.shard, watcher)::run);
        watch.accept("peers", state -> data.path.transport().peers(state.nodes().keySet()));
        watch.accept("compression", state -> base.devices.compress(compressedPools(state)));
        watch.accept("format version", state -> noteFormat(base.directory, state));
        var placementLog = new PlacementLog(data.shard, InstantSource.system(), LOG::info);
        watch.accept("placement log", placementLog::onState);
    }

    private void startGroupsAndVolumes(Base base, ControlPlane control, Data data) {
        MetadataClient metadata = control.metadata();
        ReplicationNode groups = data.path.groups();
        TcpTransport transport = data.path.transport();
        LocalHealth health = base.health;
        var scrubs =
                new ScrubProgress(
                        configuration.node(), metadata, groups::scrubs, env::millis, data.shard);
        groups.useScrubHistory(scrubs::historyOf);
        opened("scrub progress", scrubs.start()::run);
        var warmUp =
                new WarmUp(configuration, groups.joinDelay(), data.shared, base.directory::format);
        opened("warm-up", warmUp.start());
        health.add(() -> checks.warmUp(groups.joinDelay().isDelaying(), configuration.warmUp()));
        groups.start();
        opened("groups", groups::stop);
        health.add(() -> checks.keptReplicas(groups.groups()));
        opened("latencies", groups.latencies().start(() -> sentBytes(transport))::run);
        health.add(() -> SlowChecks.ofFlapping(groups.faults().flapping()));
        health.add(() -> SlowChecks.of(groups.latencies().slowness().components()));
        health.add(() -> DataLaneHealth.conditions(metadata.state(), groups, transport));
        health.add(() -> SlowChecks.ofHung(groups.latencies().slowness().hangs().verdicts()));
        run(control.generationCheck(groups::isReachable));
        data.path.volumes().start();
        opened("volumes", data.path.volumes()::stop);
    }

    private Registration register(Base base, MetadataClient metadata, Shard shard) {
        var record =
                configuration.record(
                        base.self.incarnation(), base.bootId, base.devices.capacities());
        var registration =
                new Registration(
                        metadata,
                        configuration.cluster(),
                        record,
                        configuration.addresses().advertisedRdma(),
                        configuration.layout(),
                        base.devices::classes,
                        shard,
                        fatal,
                        modes::awaitFinalize);
        opened("registration", registration.start()::run);
        watch(base.devices, registration, shard);
        return registration;
    }

    private VoterLoop startControlLoops(ControlPlane control, Data data) {
        ReplicationNode groups = data.path.groups();
        var loop =
                new ControlLoop(
                        configuration.node(),
                        clock,
                        env::millis,
                        data.shard,
                        control.metadata(),
                        groups.faults(),
                        moveByPlan(data.path.volumes(), data.shard),
                        CONTROL_TICK,
                        HealingRules.ALL);
        opened("control loop", loop.start()::run);
        var votes =
                new VoterLoop(
                        clock, data.shard, control.server(), configuration.node(), groups.faults());
        opened("votes", votes.start()::run);
        if (configuration.bootstrap()) {
            var bootstrap = new ClusterBootstrap(control.metadata(), configuration, data.shard);
            opened("founding", bootstrap.start()::run);
        }
        return votes;
    }

    /** Snapshot schedules, new layers and backups. */
    private void startSchedulers(ProcessId self, MetadataClient metadata, Data data) {
        ReplicationNode groups = data.path.groups();
        VolumeSnapshots snapshots = data.path.volumes().snapshots();
        VolumeMoves moves = data.path.volumes().moves();
        run(new SnapshotScheduler(metadata, snapshots, env::millis).task());
        run(
                new LayerOpener(
                                self,
                                metadata::state,
                                snapshots,
                                moves::statistics,
                                groups::freePercent,
                                clock)
                        .task());
        var throttle = new TransferThrottle(groups::areHostsWaiting, env.clock());
        var contents = new SnapshotContents(new ControlAccess(metadata, env), groups, throttle);
        var workers = new BackupWorkers(self, metadata, data.repositories, contents, env, tasks);
        opened("backup workers", workers);
        opened("backup assignments", metadata.watch(data.shard, workers::onState)::run);
        run(new BackupScheduler(metadata, snapshots, groups::isReachable, env).task());
    }

    private DiskMonitor startDiskTasks(Base base, MetadataClient metadata, ReplicationNode groups) {
        var disks =
                new DiskMonitor(
                        new SmartReports(configuration.smart().directory()),
                        configuration.smart().drainsFailing(),
                        configuration.metadataDirectory(),
                        base.devices::all,
                        id -> groups.latencies().slowness().isSlow(id),
                        configuration.node(),
                        new ControlAccess(metadata, env));
        run(disks.task());
        groups.avoidDevices(disks::isAvoided);
        base.health.add(() -> checks.automaticDrains(disks.blockedDrains()));
        var balancer =
                new DeviceBalancer(base.self, metadata::state, groups, disks::unfitForDrain, clock);
        run(balancer.task());
        var drains =
                new DrainProgress(
                        configuration.node(), metadata::state, groups::replicasOutOfSync, clock);
        run(drains.task());
        base.health.add(() -> checks.deviceDrains(drains.blockedDrains(balancer.blockedDrains())));
        return disks;
    }

    /** Starts the targets and the API, with the meters that the API reports. */
    private void serve(
            Base base,
            ControlPlane control,
            Data data,
            Registration registration,
            VoterLoop votes,
            DiskMonitor disks) {
        MetadataClient metadata = control.metadata();
        ReplicationNode groups = data.path.groups();
        VolumeNode volumes = data.path.volumes();
        DeviceSet devices = base.devices;
        var metrics = new Metrics(base.self, metadata, groups, volumes.moves(), env.wallClock());
        opened("metrics", metrics);
        devices.working().forEach(metrics::add);
        base.security.ifPresent(part -> metrics.addCertificate(part::certificateEnd));
        base.security.ifPresent(part -> base.health.add(part::conditions));
        metrics.addMemory(data.path.hostMemory(), data.path.transport());
        Targets targets = startTargets(data.path, base.descriptors);
        Path home = configuration.metadataDirectory();
        var usage = new UsageRecorder(home, devices::working, env::millis);
        run(usage.task());
        var rebuilds =
                new RebuildMeter(
                        configuration.node(),
                        metadata::state,
                        devices::working,
                        groups,
                        clock,
                        data.shard);
        opened("rebuild meter", rebuilds.start()::run);
        metrics.addCopying(rebuilds::current);
        HistoryStore history = opened("history store", new HistoryStore(home));

        int nearlyFull = configuration.limits().deviceNearlyFullPercent();
        var local =
                new LocalNode(
                        base.self,
                        clock,
                        new NodeRaft(control.server(), votes::remove),
                        new NodeDevices(
                                devices, groups, registration, metrics, disks, usage, nearlyFull),
                        new NodeStatus(
                                data.path, data.stalls, rebuilds, base.health, base.start.known()),
                        modes.recovery(metadata),
                        base.keys::read,
                        volumes.moves(),
                        volumes.snapshots(),
                        volumes.fencing(),
                        new ImportHost(
                                volumes.service(), clock, data.shard, groups::areHostsWaiting),
                        groups,
                        groups.counters(),
                        targets::associations,
                        history::read,
                        metrics::scrape);
        var security = base.security.map(part -> part.api(metadata));
        startApi(
                data.repositories,
                local,
                base.health,
                history,
                metadata,
                security,
                base.descriptors.apiConnections());
    }

    private void logUp(ProcessId self, List<String> rdmaPortals) {
        if (configuration.layout().isWitness()) {
            LOG.info("{} is up as a witness", self);
            return;
        }
        LOG.info(
                "{} is up: iSCSI on {}{}{}",
                self,
                joined(configuration.addresses().iscsi()),
                configuration
                        .addresses()
                        .nvme()
                        .map(n -> ", NVMe on " + joined(n.queues()))
                        .orElse(""),
                rdmaPortals.isEmpty() ? "" : ", NVMe/RDMA on " + String.join(" and ", rdmaPortals));
    }

    private static StallDetector stallDetector(
            MetadataServer server, Shards loops, Shard liveness, Shard control) {
        StallDetector detector = new StallDetector();
        detector.addStateMachine("metadata state machine", server::status);
        detector.addCondition("metadata view", server::isStale);
        detector.addExecutor("metadata requests", server::ping);
        for (int i = 0; i < loops.all().size(); i++) {
            detector.addExecutor("data loop " + i, loops.get(i)::execute);
        }
        detector.addExecutor("liveness loop", liveness::execute);
        detector.addExecutor("control loop", control::execute);
        return detector;
    }

    /**
     * A failure is harmless and is retried on the next state: the Raft log also stops an older
     * build.
     */
    static void noteFormat(NodeDirectory directory, ControlState state) {
        try {
            directory.noteFormat(state.versions().active());
        } catch (OperatorException e) {
            LOG.warn("the format version is not recorded yet: {}", e.getMessage());
        }
    }

    private static Map<NodeId, Long> sentBytes(TcpTransport transport) {
        return transport.links().stream()
                .collect(
                        Collectors.toMap(
                                LinkStatus::to, l -> l.tcpBytes() + l.ucxBytes(), Long::sum));
    }

    private static Set<Integer> compressedPools(ControlState state) {
        return state.pools().values().stream()
                .filter(pool -> pool.compression() == Compression.LZ4)
                .map(Pool::id)
                .collect(Collectors.toSet());
    }

    /**
     * Polls for failed devices and unregisters them; their groups detect the failure themselves.
     */
    private static void watch(DeviceSet devices, Registration registration, Shard shard) {
        shard.schedule(
                DEVICE_WATCH_NANOS,
                () -> {
                    if (devices.takeOutFailed()) {
                        registration.updateDevices(devices.capacities());
                    }
                    watch(devices, registration, shard);
                });
    }

    /** Drains use planned moves, which hosts do not notice. */
    private static ControlLoop.VolumeMover moveByPlan(VolumeNode volumes, Shard shard) {
        return (volume, to, done) ->
                volumes.moves()
                        .move(
                                volume.id(),
                                to.id(),
                                shard,
                                result ->
                                        done.accept(
                                                result.code() == MoveResult.Code.MOVED
                                                        ? ""
                                                        : result.code() + " " + result.detail()));
    }

    /**
     * Halts the process, because a component can no longer keep its guarantees and a graceful
     * shutdown would give it time to violate them. The supervisor restarts the node.
     */
    static void halt(String reason) {
        LOG.error(LogMarkers.LAST_MESSAGE, "halting: {}", reason);
        System.err.println("ashlar-node: halting: " + reason);
        Runtime.getRuntime().halt(OperatorException.EXIT_START);
    }

    private static String joined(List<HostPort> portals) {
        return portals.stream().map(HostPort::toString).collect(Collectors.joining(" and "));
    }

    private Ucx openUcx(UcxSettings settings) {
        try {
            return Ucx.open(settings.usesSharedMemory(), settings.device());
        } catch (Ucx.Unavailable e) {
            throw OperatorException.configuration(
                    configuration.file() + ": transport: " + e.reason() + ", or choose 'tcp'");
        }
    }

    private static void startTransport(TcpTransport transport) {
        try {
            transport.start();
        } catch (IllegalStateException e) {
            throw OperatorException.start(e);
        }
    }

    private void startApi(
            Repositories repositories,
            LocalNode local,
            LocalHealth health,
            HistoryStore history,
            MetadataClient metadata,
            Optional<ApiSecurity> security,
            int connectionsMax) {
        HttpPeers peers = opened("peer interface", new HttpPeers(security.map(ApiSecurity::tls)));
        var operations =
                new Operations(
                        new ControlAccess(metadata, env),
                        local,
                        peers,
                        (name, link, token) -> new HttpPeerClient(name, link, token, clock),
                        repositories,
                        security);
        var diagnostics =
                new Diagnostics(configuration.file(), configuration.log().file(), env.wallClock());
        AdminApi api = new AdminApi(operations, peers, diagnostics::addTo);
        HostPort address = configuration.addresses().api();
        components.listening(
                "interface", () -> ApiServer.start(api, clock, address, connectionsMax));
        configuration
                .nbd()
                .ifPresent(at ->
                        components.listening("NBD server", () -> NbdServer.start(api, clock, at)));
        health.add(operations.storage.pathWatch::conditions);
        run(operations.storage.pathWatch.task(operations.storage.paths::local));
        run(operations.monitoring.eventRecorder.task());
        run(operations.monitoring.sampler.task(history::add));
        operations.monitoring.notifier.load(
                configuration.metadataDirectory().resolve("notifications"));
        run(operations.monitoring.notifier.task());
        opened("mirror peers", operations.mirroring.mirrorServices.peers());
        run(
                new MirrorWorkers(
                                operations.mirroring.mirrorServices,
                                local.self(),
                                local.status(),
                                tasks)
                        .task());
        run(new OwnerBalancer(metadata, peers, local.moves(), local.status()::links, clock).task());
    }

    private Targets startTargets(DataPath path, DescriptorBudget descriptors) {
        Supplier<IscsiTarget> iscsi = () -> path.startIscsi(descriptors.iscsiConnections());
        int nvmeMax = descriptors.nvmeConnections();
        return new Targets(
                configuration.layout().isWitness()
                        ? Optional.empty()
                        : Optional.of(components.listening("iSCSI target", iscsi)),
                configuration
                        .addresses()
                        .nvme()
                        .map(at ->
                                components.listening(
                                        "NVMe target", () -> path.startNvme(at, nvmeMax))));
    }

    private record Targets(Optional<IscsiTarget> iscsi, Optional<NvmeTarget> nvme) {
        List<AssociationId> associations(HostProtocol protocol) {
            return switch (protocol) {
                case ISCSI -> iscsi.map(IscsiTarget::associations).orElse(List.of());
                case NVME -> nvme.map(Targets::tcpAssociations).orElse(List.of());
                case NVME_RDMA -> nvme.map(NvmeTarget::rdmaAssociations).orElse(List.of());
            };
        }

        private static List<AssociationId> tcpAssociations(NvmeTarget target) {
            List<AssociationId> tcp = new ArrayList<>(target.associations());
            tcp.removeAll(Set.copyOf(target.rdmaAssociations()));
            return tcp;
        }
    }
}
