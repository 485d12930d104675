package io.ashlar.node.startup;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.BootTimeClock;
import io.ashlar.common.Clock;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Reason;
import io.ashlar.common.Shard;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.BackupScheduler;
import io.ashlar.control.backups.BackupWorkers;
import io.ashlar.control.backups.BaseImages;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.checks.SlowChecks;
import io.ashlar.control.contents.ImportHost;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.LocalNode;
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
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.engine.Generation;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.healing.ControlLoop;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.healing.VoterLoop;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.UcxSettings;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.devices.DeviceBalancer;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.devices.UsageRecorder;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.history.HistoryStore;
import io.ashlar.node.identity.BootId;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.logging.PlacementLog;
import io.ashlar.node.metrics.Metrics;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.MetadataFiles;
import io.ashlar.node.recovery.StateExports;
import io.ashlar.node.services.DataLaneHealth;
import io.ashlar.node.services.KeyRing;
import io.ashlar.node.services.MetadataReserve;
import io.ashlar.node.services.RebuildMeter;
import io.ashlar.node.services.ScrubProgress;
import io.ashlar.node.services.SocketBuffers;
import io.ashlar.node.services.StallDetector;
import io.ashlar.node.services.StallWatchdog;
import io.ashlar.node.smart.DiskMonitor;
import io.ashlar.node.warmup.WarmUp;
import io.ashlar.nvme.NvmeTarget;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.EventLoopShard;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.replication.transport.Ucx;
import io.ashlar.security.NodeCredentials;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import io.ashlar.volume.service.VolumeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up the whole node, and defines the order in which its components start. They stop in
 * reverse order: roles are handed off first, then hosts are disconnected, and stores close last.
 *
 * <pre>
 * directory, devices         ownership is checked before anything is written
 * control plane              Ratis and the replicated state
 * loops, transport           the data path, liveness and control threads
 * groups, volumes            they register their messages, then the transport starts
 * registration, bootstrap    this process joins the control state
 * targets, API               last, because clients connect to them
 * </pre>
 */
public final class NodeAssembly implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);
    private static final Duration CONTROL_TICK = Duration.ofSeconds(1);
    private static final long DEVICE_WATCH_NANOS = 100_000_000L;

    private final NodeConfiguration configuration;
    private final Consumer<OperatorException> fatal;
    private final BootTimeClock clock = new BootTimeClock();
    private final Environment env = Environment.system(clock::nanos);
    private final RandomSource random = env.random();
    private final TaskRunner tasks = new TaskRunner(env.clock());

    /** The started components, most recent first. */
    private final Deque<Step> started = new ArrayDeque<>();

    private record Step(String name, AutoCloseable undo) {}

    private NodeAssembly(NodeConfiguration configuration, Consumer<OperatorException> fatal) {
        this.configuration = configuration;
        this.fatal = fatal;
    }

    /**
     * Starts a node.
     *
     * @param fatal called with the reason when the running node must exit; on any thread, possibly
     *     more than once
     * @throws OperatorException if it cannot start; started components are stopped first
     */
    public static NodeAssembly start(
            NodeConfiguration configuration, Consumer<OperatorException> fatal) {
        NodeAssembly node = new NodeAssembly(configuration, fatal);
        boolean complete = false;
        try {
            node.start();
            complete = true;
            return node;
        } finally {
            if (!complete) {
                node.close();
            }
        }
    }

    private <T extends AutoCloseable> T opened(String name, T part) {
        started.push(new Step(name, part));
        return part;
    }

    private void run(Task task) {
        opened(task.name(), tasks.start(task));
    }

    private void start() {
        DescriptorBudget descriptors = DescriptorBudget.ofThisProcess(configuration);
        Preflight.check(configuration);
        LocalHealth health = opened("health", new LocalHealth(configuration, descriptors, clock));
        health.add(() -> tasks.conditions(new LocalChecks(configuration.node())));
        Optional<Ucx> ucx = configuration.ucx().map(settings -> opened("UCX", openUcx(settings)));
        UUID bootId = BootId.read();
        NodeDirectory directory =
                opened(
                        "directory",
                        NodeDirectory.open(
                                configuration.metadataDirectory(),
                                configuration.cluster(),
                                configuration.node()));
        run(new MetadataReserve(configuration.metadataDirectory()).task());
        DeviceSet devices =
                opened(
                        "devices",
                        DeviceSet.open(
                                configuration, directory, descriptors.indexFiles(), clock, random));
        long incarnation = directory.nextIncarnation(env.millis(), random);
        ProcessId self = new ProcessId(configuration.node(), incarnation);
        LOG.info("{} starts in cluster {}", self, configuration.cluster());

        KeyRing keys = KeyRing.open(configuration.keyFile());
        run(keys.task());
        Optional<NodeSecurity> security = NodeSecurity.open(configuration, clock);
        ControlPlaneStart controlPlane =
                ControlPlaneStart.prepare(
                        clock,
                        configuration,
                        metadataConfig(bootId, security.map(NodeSecurity::credentials)),
                        devices.working());
        MetadataServer server = opened("control plane", startMetadata(controlPlane));
        if (!controlPlane.isVoter()) {
            server.follow();
        }
        MetadataClient metadata = server.client();
        opened("rejoin", controlPlane.endRejoinWhenRegistered(metadata, self)::run);

        StateExports backups =
                opened(
                        "backups",
                        new StateExports(
                                        configuration,
                                        self,
                                        metadata,
                                        () -> server.status().term(),
                                        devices::all,
                                        env)
                                .start(tasks));
        health.add(() -> new LocalChecks(configuration.node()).backups(backups.problems()));
        health.add(() ->
                new LocalChecks(configuration.node()).stateSnapshots(server.snapshotProblem()));
        security.ifPresent(part -> run(part.task(metadata)));

        Shards loops = opened("loops", Shards.create(configuration.eventLoops(), "ashlar"));
        Shards otherShards = opened("shards", Shards.create(2, "node"));
        EventLoopShard livenessShard = otherShards.get(0);
        Shard controlShard = otherShards.get(1);

        Repositories repositories = new Repositories(keys::keys, StoreLocation::open, env.clock());
        BaseImages images =
                opened(
                        "base images",
                        new BaseImages(self.node(), metadata::state, repositories, env));
        opened("base images' state", metadata.watch(controlShard, images::onState)::run);
        health.add(images::conditions);
        SocketBuffers sockets = new SocketBuffers(SocketBuffers.LIMITS);
        opened("socket buffers", sockets.start(controlShard)::run);
        var shared = new DataPath.Shared(clock, random, keys, images, sockets);
        DataPath path =
                new DataPath(
                        new DataPath.Node(
                                configuration,
                                self,
                                Generation.id(configuration.cluster(), controlPlane.generation()),
                                metadata,
                                devices,
                                security.map(part -> part.transport(metadata)),
                                ucx),
                        shared,
                        new DataPath.Threads(
                                loops,
                                livenessShard,
                                EventLoopShard::haltOnBug,
                                NodeAssembly::halt));
        TcpTransport transport = opened("transport", path.transport());
        ReplicationNode groups = path.groups();
        VolumeNode volumes = path.volumes();
        startTransport(transport);
        StallWatchdog stalls =
                new StallWatchdog(
                        stallDetector(server, loops, livenessShard, controlShard),
                        transport::suspendLiveness,
                        server::stepDown);
        run(stalls.task());
        opened(
                "peers",
                metadata.watch(controlShard, state -> transport.peers(state.nodes().keySet()))
                        ::run);
        opened(
                "compression",
                metadata.watch(controlShard, state -> devices.compress(compressedPools(state)))
                        ::run);
        opened(
                "format version",
                metadata.watch(controlShard, state -> noteFormat(directory, state))::run);
        PlacementLog placementLog =
                new PlacementLog(controlShard, InstantSource.system(), LOG::info);
        opened("placement log", metadata.watch(controlShard, placementLog::onState)::run);
        ScrubProgress scrubs =
                new ScrubProgress(self.node(), metadata, groups::scrubs, env::millis, controlShard);
        groups.useScrubHistory(scrubs::historyOf);
        opened("scrub progress", scrubs.start()::run);
        WarmUp warmUp = new WarmUp(configuration, groups.joinDelay(), shared, directory::format);
        opened("warm-up", warmUp.start());
        health.add(() ->
                new LocalChecks(self.node())
                        .warmUp(groups.joinDelay().isDelaying(), configuration.warmUp()));
        groups.start();
        opened("groups", groups::stop);
        health.add(() -> new LocalChecks(self.node()).keptReplicas(groups.groups()));
        opened("latencies", groups.latencies().start(() -> sentBytes(transport))::run);
        health.add(() -> SlowChecks.of(groups.latencies().slowness().components()));
        health.add(() -> DataLaneHealth.conditions(metadata.state(), groups, transport));
        health.add(() -> SlowChecks.ofHung(groups.latencies().slowness().hangs().verdicts()));
        run(
                controlPlane
                        .guard()
                        .task(
                                metadata,
                                controlPlane.generation(),
                                groups::isReachable,
                                NodeAssembly::halt));
        volumes.start();
        opened("volumes", volumes::stop);

        NodeRecord record =
                new NodeRecord(
                        configuration.node(),
                        incarnation,
                        bootId,
                        configuration.failureDomain(),
                        configuration.addresses().advertised(),
                        devices.capacities(),
                        NodeRecord.AdminState.ACTIVE,
                        NodeRecord.Settings.NONE);
        List<String> rdmaPortals = configuration.addresses().advertisedRdma();
        Registration registration =
                new Registration(
                        metadata,
                        configuration.cluster(),
                        record,
                        rdmaPortals,
                        configuration.layout(),
                        devices::classes,
                        controlShard,
                        fatal);
        opened("registration", registration.start()::run);
        watch(devices, registration, controlShard);
        opened(
                "control loop",
                new ControlLoop(
                                        configuration.node(),
                                        clock,
                                        env::millis,
                                        controlShard,
                                        metadata,
                                        groups::isReachable,
                                        groups::links,
                                        moveByPlan(volumes, controlShard),
                                        CONTROL_TICK,
                                        HealingRules.ALL)
                                .start()
                        ::run);
        VoterLoop votes =
                new VoterLoop(
                        clock,
                        controlShard,
                        server,
                        configuration.node(),
                        groups::isReachable,
                        (process, within) ->
                                groups.isReachable(process, within.toNanos())
                                        && !groups.staysIsolated(process),
                        groups::isUnfitToLead,
                        groups::links,
                        groups::sides);
        opened("votes", votes.start()::run);
        if (configuration.bootstrap()) {
            opened(
                    "founding",
                    new ClusterBootstrap(metadata, configuration, controlShard).start()::run);
        }

        run(new SnapshotScheduler(metadata, volumes.snapshots(), env::millis).task());
        run(
                new LayerOpener(
                                self,
                                metadata::state,
                                volumes.snapshots(),
                                volumes.moves()::statistics,
                                groups::freePercent,
                                clock)
                        .task());

        startBackups(self, metadata, repositories, groups, volumes, controlShard);
        var disks =
                new DiskMonitor(
                        configuration.smart(),
                        configuration.metadataDirectory(),
                        devices::all,
                        id -> groups.latencies().slowness().isSlow(id),
                        self.node(),
                        new ControlAccess(metadata, env));
        run(disks.task());
        groups.avoidDevices(disks::isAvoided);
        health.add(() -> new LocalChecks(self.node()).automaticDrains(disks.blockedDrains()));
        DeviceBalancer balancer =
                new DeviceBalancer(self, metadata::state, groups, disks::unfitForDrain, clock);
        run(balancer.task());
        health.add(() -> new LocalChecks(self.node()).deviceDrains(balancer.blockedDrains()));

        Metrics metrics =
                opened(
                        "metrics",
                        new Metrics(self, metadata, groups, volumes.moves(), env.wallClock()));
        devices.working().forEach(metrics::add);
        security.ifPresent(part -> metrics.addCertificate(part::certificateEnd));
        security.ifPresent(part -> health.add(part::conditions));
        metrics.addMemory(path.hostMemory(), transport);
        Targets targets = startTargets(path, descriptors);
        UsageRecorder usage =
                new UsageRecorder(configuration.metadataDirectory(), devices::working, env::millis);
        run(usage.task());
        RebuildMeter rebuilds =
                new RebuildMeter(
                        self.node(),
                        metadata::state,
                        devices::working,
                        groups,
                        clock,
                        controlShard);
        opened("rebuild meter", rebuilds.start()::run);
        HistoryStore history =
                opened("history store", new HistoryStore(configuration.metadataDirectory()));
        startApi(
                repositories,
                new Local(
                        self,
                        clock,
                        volumes,
                        groups,
                        server,
                        votes,
                        stalls,
                        transport,
                        path.targetName(),
                        path.subsystemNqn(),
                        targets,
                        devices,
                        registration,
                        keys,
                        configuration.limits().deviceNearlyFullPercent(),
                        usage,
                        history,
                        rebuilds,
                        metrics,
                        new ImportHost(
                                volumes.service(), clock, controlShard, groups::areHostsWaiting),
                        disks,
                        health),
                metadata,
                security.map(part -> part.api(metadata, () -> directory.format().number())),
                descriptors.apiConnections());
        opened(
                "graceful shutdown",
                new GracefulShutdown(self, metadata, server, groups, volumes.moves(), clock::nanos)
                        ::run);
        logUp(self, rdmaPortals);
    }

    private void logUp(ProcessId self, List<String> rdmaPortals) {
        if (configuration.layout().isWitness()) {
            LOG.info("{} is up as a witness", self);
            return;
        }
        LOG.info(
                "{} is up: iSCSI on {}{}{}",
                self,
                String.join(" and ", texts(configuration.addresses().iscsi())),
                configuration
                        .addresses()
                        .nvme()
                        .map(n -> ", NVMe on " + String.join(" and ", texts(n.queues())))
                        .orElse(""),
                rdmaPortals.isEmpty() ? "" : ", NVMe/RDMA on " + String.join(" and ", rdmaPortals));
    }

    private void startBackups(
            ProcessId self,
            MetadataClient metadata,
            Repositories repositories,
            ReplicationNode groups,
            VolumeNode volumes,
            Shard shard) {
        var contents =
                new SnapshotContents(
                        new ControlAccess(metadata, env),
                        groups,
                        new TransferThrottle(groups::areHostsWaiting, env.clock()));
        BackupWorkers workers =
                opened(
                        "backup workers",
                        new BackupWorkers(self, metadata, repositories, contents, env, tasks));
        opened("backup assignments", metadata.watch(shard, workers::onState)::run);
        run(new BackupScheduler(metadata, volumes.snapshots(), groups::isReachable, env).task());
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
    private static void noteFormat(NodeDirectory directory, ControlState state) {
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
    private static void halt(String reason) {
        LOG.error(LogMarkers.LAST_MESSAGE, "halting: {}", reason);
        System.err.println("ashlar-node: halting: " + reason);
        Runtime.getRuntime().halt(OperatorException.EXIT_START);
    }

    private MetadataConfig metadataConfig(UUID bootId, Optional<NodeCredentials> credentials) {

        return new MetadataConfig(
                configuration.node(),
                configuration.cluster(),
                new MetadataFiles(configuration.metadataDirectory()).raft(),
                configuration.addresses().raft().toString(),
                configuration.raftVoters(),
                configuration.bootstrap(),
                bootId,
                MetadataConfig.Timing.DEFAULT,
                reason -> halt("the control plane has stopped: " + reason),
                credentials);
    }

    private static MetadataServer startMetadata(ControlPlaneStart start) {
        Path directory = start.config().directory();
        try {
            Files.createDirectories(directory);
            return MetadataServer.start(start.config(), start.generation());
        } catch (io.ashlar.metadata.engine.EngineException e) {
            throw OperatorException.start(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw OperatorException.start(
                    directory + " cannot be made: " + Reason.of(e) + "; check its disk and mode",
                    e);
        }
    }

    private static List<String> texts(List<HostPort> portals) {
        return portals.stream().map(HostPort::toString).toList();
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
            throw OperatorException.start(String.valueOf(e.getMessage()), e);
        }
    }

    private void startApi(
            Repositories repositories,
            Local local,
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
        try {
            opened(
                    "interface",
                    ApiServer.start(api, clock, configuration.addresses().api(), connectionsMax));
            configuration
                    .nbd()
                    .ifPresent(
                            address -> opened("NBD server", NbdServer.start(api, clock, address)));
        } catch (IllegalStateException e) {
            throw OperatorException.start(String.valueOf(e.getMessage()), e);
        }
        run(operations.eventRecorder.task());
        run(operations.sampler.task(local.historyStore()::add));
        operations.notifier.load(configuration.metadataDirectory().resolve("notifications"));
        run(operations.notifier.task());
        opened("mirror peers", operations.mirrorServices.peers());
        run(new MirrorWorkers(operations.mirrorServices, local, tasks).task());
        run(new OwnerBalancer(metadata, peers, local.moves(), local::links, clock).task());
    }

    private Targets startTargets(DataPath path, DescriptorBudget descriptors) {
        try {
            return new Targets(
                    configuration.layout().isWitness()
                            ? Optional.empty()
                            : Optional.of(
                                    opened(
                                            "iSCSI target",
                                            path.startIscsi(descriptors.iscsiConnections()))),
                    configuration
                            .addresses()
                            .nvme()
                            .map(portals ->
                                    opened(
                                            "NVMe target",
                                            path.startNvme(
                                                    portals, descriptors.nvmeConnections()))));
        } catch (IllegalStateException e) {
            throw OperatorException.start(String.valueOf(e.getMessage()), e);
        }
    }

    private record Targets(Optional<IscsiTarget> iscsi, Optional<NvmeTarget> nvme) {}

    private record Local(
            ProcessId self,
            Clock clock,
            VolumeNode volumes,
            ReplicationNode groups,
            MetadataServer server,
            VoterLoop votes,
            StallWatchdog stalls,
            TcpTransport transport,
            String targetName,
            String subsystemNqn,
            Targets targets,
            DeviceSet deviceSet,
            Registration registration,
            KeyRing keyRing,
            int nearlyFullPercent,
            UsageRecorder usage,
            HistoryStore historyStore,
            RebuildMeter rebuilds,
            Metrics registry,
            ImportWriter importWriter,
            DiskMonitor diskMonitor,
            LocalHealth health)
            implements LocalNode {
        @Override
        public List<AssociationId> associations(HostProtocol protocol) {
            return switch (protocol) {
                case ISCSI -> targets.iscsi().map(IscsiTarget::associations).orElse(List.of());
                case NVME -> targets.nvme().map(Local::tcpAssociations).orElse(List.of());
                case NVME_RDMA ->
                        targets.nvme().map(NvmeTarget::rdmaAssociations).orElse(List.of());
            };
        }

        private static List<AssociationId> tcpAssociations(NvmeTarget target) {
            List<AssociationId> tcp = new ArrayList<>(target.associations());
            tcp.removeAll(Set.copyOf(target.rdmaAssociations()));
            return tcp;
        }

        @Override
        public List<LocalDevice> devices() {
            return deviceSet.all();
        }

        @Override
        public List<ChunkDevice> replicaDevices() {
            return groups.devices();
        }

        @Override
        public DeviceId replace(DeviceId failed, boolean mayBeLastCopy) {
            ChunkDevice device = deviceSet.replace(failed, mayBeLastCopy);
            add(device);
            deviceSet.formatPartsBeside(device.id()).forEach(this::add);
            return device.id();
        }

        private void add(ChunkDevice device) {
            registration.updateDevices(deviceSet.capacities());
            groups.addDevice(device);
            registry.add(device);
        }

        @Override
        public boolean isReady() {
            return volumes.service().isReady();
        }

        @Override
        public List<String> stalled() {
            return stalls.stalled();
        }

        @Override
        public List<LinkStatus> dataLinks() {
            return transport.links();
        }

        @Override
        public long term() {
            return server.status().term();
        }

        @Override
        public VolumeMoves moves() {
            return volumes.moves();
        }

        @Override
        public HostFencing fencing() {
            return volumes.fencing();
        }

        @Override
        public VolumeSnapshots snapshots() {
            return volumes.snapshots();
        }

        @Override
        public long clockNanos() {
            return clock.nanos();
        }

        @Override
        public boolean canVote() {
            return server.status().canVote();
        }

        @Override
        public Set<NodeId> voters() {
            return server.status().voters().stream().map(Voter::node).collect(Collectors.toSet());
        }

        @Override
        public CompletableFuture<Void> takeOut(NodeId node) {
            return votes.remove(node);
        }

        @Override
        public ReplicationCounters groupCounters() {
            return groups.counters();
        }

        @Override
        public List<Schemas.Disk> disks(DeviceId device) {
            return diskMonitor.disks(device);
        }

        @Override
        public boolean hasHeartbeat(ProcessId process, Duration within) {
            return groups.isReachable(process, within.toNanos());
        }

        @Override
        public Links links() {
            return groups.links();
        }

        @Override
        public SortedMap<Integer, EncodedSpace> encodedSpace() {
            return groups.encodedSpace();
        }

        @Override
        public List<ScrubStatus> scrubs() {
            return groups.scrubs();
        }

        @Override
        public LocalKeys keys() {
            return keyRing.read();
        }

        @Override
        public Growth growth() {
            return usage.growth();
        }

        @Override
        public Schemas.LocalHistory history(HistoryQuery query) {
            return historyStore.read(query);
        }

        @Override
        public Optional<Schemas.Copying> copying() {
            return rebuilds.current();
        }

        @Override
        public List<Condition> conditions() {
            return health.conditions();
        }

        @Override
        public String metrics() {
            return registry.scrape();
        }
    }

    /**
     * Stops the components in reverse order. A failure to stop one does not stop the rest from
     * closing.
     */
    @Override
    public synchronized void close() {
        long begun = clock.nanos();
        for (Step step = started.poll(); step != null; step = started.poll()) {
            try {
                step.undo().close();
            } catch (Exception e) {
                LOG.warn("{} failed to stop: {}", step.name(), e.toString());
            }
        }
        LOG.info("stopped within {}", Duration.ofNanos(clock.nanos() - begun));
    }
}
