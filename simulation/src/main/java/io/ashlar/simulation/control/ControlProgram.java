package io.ashlar.simulation.control;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.WallClock;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.BackupScheduler;
import io.ashlar.control.backups.BackupWorkers;
import io.ashlar.control.backups.BaseImages;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.contents.ImportHost;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.Peers;
import io.ashlar.control.mirrors.MirrorWorkers;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.snapshots.SnapshotScheduler;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.rules.FenceRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The production control plane on top of the volumes, assembled as in the daemon. */
final class ControlProgram implements NodeProgram {

    private static final long WALL_CLOCK_START_MILLIS = 1_800_000_000_000L;

    /** What clients reach of one process. */
    record Node(SimLocalNode local, SimScheduler scheduler, Operations operations) {
        boolean isRunning() {
            return local.process().isRunning();
        }
    }

    /** What both the data path and the operations of a process need. */
    private record Base(SimScheduler scheduler, Environment env, Repositories repositories) {}

    private final VolumeProgram volumes;
    private final int wallClockSpeed;
    private final SimObjects objects;
    private final Function<SimScheduler, PeerClient.Connector> connectors;
    private final @Nullable ControlMutant mutant;
    private long workersAheadMillis;
    private final Map<NodeId, Base> bases = new HashMap<>();
    private final SortedMap<NodeId, Node> nodes = new TreeMap<>();

    /**
     * @param wallClockSpeed how much faster the time of day runs, so that schedules are due within
     *     a run
     */
    ControlProgram(
            long seed,
            int wallClockSpeed,
            SimObjects objects,
            Function<SimScheduler, PeerClient.Connector> connectors,
            @Nullable ControlMutant mutant,
            FenceRules fences) {
        this.wallClockSpeed = wallClockSpeed;
        this.objects = objects;
        this.connectors = connectors;
        this.mutant = mutant;
        var groups =
                new ReplicationProgram(
                        PgRules.ALL, ReplicationProgram.settings(seed), HealingRules.ALL);
        volumes = new VolumeProgram(groups.withImages(this::images), fences, SessionRules.ALL);
    }

    /** For a mutant: sets the clocks of the backups' workers ahead. */
    void setWorkersAhead(long millis) {
        workersAheadMillis = millis;
    }

    /** The newest process of each node, which may have died. */
    List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    private Base base(SimProcess process) {
        var scheduler = new SimScheduler(process);
        SimRandom random = process.random().split();
        Nonces nonces =
                count -> {
                    byte[] bytes = new byte[count];
                    for (int i = 0; i < count; i++) {
                        bytes[i] = (byte) random.nextInt(256);
                    }
                    return bytes;
                };
        long startMillis = WALL_CLOCK_START_MILLIS + random.nextInt(1_000);
        WallClock wallClock =
                () -> startMillis + wallClockSpeed * process.world().nowNanos() / SimWorld.MILLI;
        return new Base(
                scheduler,
                new Environment(scheduler, wallClock, random, nonces),
                new Repositories(
                        () -> SimKeys.CLUSTER, (_, _) -> objects.client(scheduler), scheduler));
    }

    private ExternalImages images(SimProcess process, SimMetadata metadata) {
        Base base = Objects.requireNonNull(bases.get(process.id().node()));
        var images =
                new BaseImages(process.id().node(), metadata::state, base.repositories, base.env);
        metadata.watch(process.shard("images"), images::onState);
        return images;
    }

    @Override
    public Running start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            Consumer<String> fatal) {
        Base base = base(process);
        bases.put(process.id().node(), base);
        Running program = volumes.start(process, transport, metadata, devices, fatal);
        var groups = (ReplicationNode) program.groups();
        VolumeService service = program.volumes().orElseThrow().iscsi().volumes();
        var imports =
                new ImportHost(
                        service,
                        process.clock(),
                        process.shard("imports"),
                        groups::areHostsWaiting);
        var node =
                new SimLocalNode(
                        process,
                        metadata,
                        program,
                        groups,
                        service,
                        mutant == ControlMutant.WRITE_UNCHECKED
                                ? new UncheckedWriter(imports)
                                : imports);
        LocalNode local = node.parts();
        var operations =
                new Operations(
                        new ControlAccess(metadata, base.env),
                        local,
                        new OtherNodes(groups),
                        connectors.apply(base.scheduler),
                        base.repositories,
                        Optional.empty());
        nodes.put(process.id().node(), new Node(node, base.scheduler, operations));

        var tasks = new TaskRunner(base.scheduler);
        SnapshotContents contents =
                mutant == ControlMutant.WRONG_BASE
                        ? withWrongBase(operations)
                        : operations.storage.contents;
        var workers =
                new BackupWorkers(
                        process.id(),
                        metadata,
                        base.repositories,
                        contents,
                        new Environment(
                                base.scheduler,
                                () -> base.env.millis() + workersAheadMillis,
                                base.env.random(),
                                base.env.nonces()),
                        tasks);
        metadata.watch(process.shard("backups"), workers::onState);
        tasks.start(
                new BackupScheduler(metadata, local.snapshots(), groups::isReachable, base.env)
                        .task());
        tasks.start(new SnapshotScheduler(metadata, local.snapshots(), base.env::millis).task());
        tasks.start(
                new MirrorWorkers(
                                operations.mirroring.mirrorServices,
                                local.self(),
                                local.status(),
                                tasks)
                        .task());
        return program;
    }

    private static SnapshotContents withWrongBase(Operations operations) {
        BlockGroups flawed =
                (request, shard, done) ->
                        operations
                                .local
                                .groups()
                                .submit(
                                        request
                                                        instanceof
                                                        PgRequest.ListChanges(
                                                                var pg,
                                                                var chunk,
                                                                int count,
                                                                var since)
                                                ? new PgRequest.ListChanges(
                                                        pg, chunk, count, since.map(_ -> chunk))
                                                : request,
                                        shard,
                                        done);
        return new SnapshotContents(
                operations.control,
                flawed,
                new TransferThrottle(() -> false, operations.control.env().clock()));
    }

    private record UncheckedWriter(ImportWriter writer) implements ImportWriter {
        @Override
        public CompletableFuture<IoResult> submit(UUID stream, IoRequest request) {
            return writer.submit(stream, request).thenApply(_ -> new IoResult.Done(Payload.EMPTY));
        }

        @Override
        public boolean isHostIoQueued() {
            return writer.isHostIoQueued();
        }
    }

    /** Reachable nodes report their status at once, and nothing else. */
    private final class OtherNodes implements Peers {
        private final ReplicationNode own;

        OtherNodes(ReplicationNode own) {
            this.own = own;
        }

        @Override
        public Map<NodeId, Schemas.Local> ask(Collection<NodeRecord> asked) {
            Map<NodeId, Schemas.Local> answers = new TreeMap<>();
            for (NodeRecord record : asked) {
                Node node = nodes.get(record.id());
                if (node != null
                        && node.isRunning()
                        && own.isReachable(node.local.process().id())) {
                    answers.put(record.id(), node.operations.cluster.status.local());
                }
            }
            return answers;
        }

        @Override
        public <T> Map<NodeId, T> get(Collection<NodeRecord> asked, Class<T> report) {
            return new TreeMap<>();
        }

        @Override
        public Map<NodeId, Schemas.FenceProof> fenceProofs(
                Collection<NodeRecord> asked, VolumeId volume) {
            return new TreeMap<>();
        }

        @Override
        public Schemas.RepositoryCheck checkRepository(NodeRecord node, String repository) {
            throw new UnsupportedOperationException("not simulated");
        }
    }
}
