package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.WallClock;
import io.ashlar.common.version.Build;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.http.client.HttpPeerClient;
import io.ashlar.http.client.NodeClient;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.http.support.Diagnostics;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.group.shared.UsageLedger;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.replication.transport.Ucx;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.FakeSnapshots;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.FenceCertificate;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.HostProtocol;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import io.ashlar.volume.statistics.IoSample;
import io.ashlar.volume.statistics.VolumeCounters;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The real interface of one node of a small cluster; the others answer as they are told. */
public class ApiFixture {
    public final FakeMetadata metadata = Fixtures.founded();
    public final Set<Integer> down = new HashSet<>();

    /** Nodes that answer heartbeats although they are in {@link #down}. */
    final Set<Integer> heartbeats = new HashSet<>();

    final Map<Integer, List<String>> stalled = new HashMap<>();
    public final List<LocalDevice> localDevices = new ArrayList<>();

    /** The devices of node 1 that were replaced, with whether each may have been a last copy. */
    public final Map<DeviceId, Boolean> replaced = new HashMap<>();

    public Runnable replacementCheck = () -> {};

    /** What node 1 has recorded. */
    public Function<HistoryQuery, Schemas.LocalHistory> history =
            _ -> new Schemas.LocalHistory(List.of(), null);

    Links links = Links.INTACT;
    public Supplier<List<Schemas.Condition>> localConditions = List::of;
    Diagnostics diagnostics =
            new Diagnostics(Path.of("absent.yaml"), Path.of("absent.log"), WallClock.system());

    /** Fields in which node 2's answer differs from that of a healthy node, as JSON. */
    public String nodeTwoReports = "{}";

    Optional<String> ucxRefusal = Optional.of("refused");

    /** Of nodes that have other cluster keys than {@link #KEYS}. */
    final Map<Integer, List<KeyId>> otherKeys = new HashMap<>();

    public final AdminApi api = api(Optional.empty());

    public final AdminApi api(Optional<ApiSecurity> security) {
        return api(new FakeLocal().parts(), security);
    }

    public final AdminApi api(LocalNode node, Optional<ApiSecurity> security) {
        var env =
                new Environment(
                        System::nanoTime,
                        WallClock.system(),
                        RandomSource.seeded(1),
                        Nonces.system());
        var peers = new FakePeers();
        var operations =
                new Operations(
                        new ControlAccess(metadata, env),
                        node,
                        peers,
                        (name, link, token) -> new HttpPeerClient(name, link, token, env.clock()),
                        new Repositories(
                                () -> node.keys().get().keys(), StoreLocation::open, env.clock()),
                        security);
        return new AdminApi(operations, peers, (bundle, bytes) -> diagnostics.addTo(bundle, bytes));
    }

    /** The sessions and controllers of node 1. */
    public final Map<HostProtocol, List<AssociationId>> associations = new HashMap<>();

    /** The blocks that each node has counted. */
    public final Map<Integer, Schemas.LocalUsage> usage = new HashMap<>();

    /** What other nodes report about their paths. */
    public final Map<NodeId, Schemas.HostPaths> peerPaths = new HashMap<>();

    /** The volumes whose owners were asked to fence unmapped hosts, and to hold all I/O. */
    public final List<VolumeId> fenced = new CopyOnWriteArrayList<>();

    public final List<VolumeId> held = new CopyOnWriteArrayList<>();

    /** Volumes whose owners answer neither request. */
    public final Set<VolumeId> unavailable = new HashSet<>();

    /** What was written by imports. */
    final List<IoRequest> imported = new ArrayList<>();

    /** Whether volumes differ from their snapshots, in block 3 of {@link #changedChunks}. */
    public boolean isChanged;

    final SortedSet<Long> changedChunks = new TreeSet<>(Set.of(1L));

    /** How long it takes to look at a part of a snapshot. */
    long lookNanos;

    /** How many list requests the placement groups have received. */
    int listRequests;

    private final AtomicLong clockNanos = new AtomicLong(7_000_000_000L);

    static final FakeMoves MOVES = new FakeMoves();
    public static final LocalKeys KEYS =
            new LocalKeys(
                    ClusterKeys.of(List.of(ClusterKeys.newKey(), ClusterKeys.newKey())),
                    Optional.empty());

    /** Every route of the interface, as {@code METHOD /path}. */
    public static List<String> routes() {
        return new ApiFixture().api.routes();
    }

    /** Answers as told, with one certificate of each kind for every volume. */
    static final class FakeMoves implements VolumeMoves {
        final VolumeCounters counters = new VolumeCounters();
        final Map<VolumeId, IoSample> samples = new HashMap<>();
        MoveResult result = new MoveResult(MoveResult.Code.MOVED, 2, "");

        @Override
        public void move(
                VolumeId volume, NodeId target, Executor executor, Consumer<MoveResult> done) {
            done.accept(result);
        }

        @Override
        public List<FenceCertificate> certificates(VolumeId volume) {
            ProcessId one = new ProcessId(new NodeId(1), 101);
            ProcessId two = new ProcessId(new NodeId(2), 102);
            return List.of(
                    new FenceCertificate.OwnerChange(
                            volume,
                            FenceCertificate.Cause.REQUESTED,
                            two,
                            one,
                            1,
                            2,
                            true,
                            3,
                            4,
                            5,
                            new FenceCertificate.Times(
                                    1_000_000, 2_000_000, 3_000_000, 4_000_000, 5_000_000,
                                    6_500_000),
                            List.of(new FenceCertificate.Confirmation(0, two, 9, 5_000_000))),
                    new FenceCertificate.IngressSwitch(
                            volume, 2, "host", one, two, 77, 1, 2_000_000, 8_000_000));
        }

        @Override
        public VolumeCounters counters() {
            return counters;
        }

        @Override
        public SortedMap<VolumeId, IoSample> statistics() {
            return new TreeMap<>(samples);
        }
    }

    public final class FakeLocal implements LocalRaft, LocalDevices, LocalStatus {
        public LocalNode parts() {
            return parts(self(), this, this, () -> KEYS, snapshots(), importWriter());
        }

        /** With other parts than the usual ones. */
        public LocalNode parts(
                ProcessId self,
                LocalRaft raft,
                LocalStatus status,
                Supplier<LocalKeys> keys,
                VolumeSnapshots snapshots,
                ImportWriter writer) {
            return new LocalNode(
                    self,
                    () -> clockNanos.get(),
                    raft,
                    this,
                    status,
                    step ->
                            String.valueOf(step.step())
                                    .getBytes(java.nio.charset.StandardCharsets.UTF_8),
                    keys,
                    MOVES,
                    snapshots,
                    fencing(),
                    writer,
                    groups(),
                    new ReplicationCounters(),
                    protocol -> associations.getOrDefault(protocol, List.of()),
                    query -> history.apply(query),
                    () -> "ashlar_test 1\n");
        }

        @Override
        public List<Schemas.Condition> conditions() {
            return localConditions.get();
        }

        @Override
        public String subsystemNqn() {
            return "nqn.2026-11.io.ashlar:" + metadata.state().clusterId();
        }

        public ProcessId self() {
            return new ProcessId(new NodeId(1), 101);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public List<String> stalled() {
            return stalled.getOrDefault(1, List.of());
        }

        @Override
        public List<LinkStatus> dataLinks() {
            return List.of(
                    new LinkStatus(
                            new NodeId(2), Optional.of(Ucx.Medium.SHM), Optional.empty(), 0, 1, 2),
                    new LinkStatus(new NodeId(3), Optional.empty(), ucxRefusal, 1, 3, 4));
        }

        @Override
        public long term() {
            return 4;
        }

        @Override
        public String targetName() {
            return "iqn.2026-11.io.ashlar:test";
        }

        @Override
        public List<LocalDevice> all() {
            return localDevices;
        }

        @Override
        public List<ChunkDevice> replicaDevices() {
            return List.of();
        }

        @Override
        public int replicasOutOfSync(DeviceId device, ControlState state) {
            return 0;
        }

        @Override
        public void checkReplace(DeviceId failed, boolean mayBeLastCopy) {
            replacementCheck.run();
        }

        @Override
        public DeviceId replace(DeviceId failed, boolean mayBeLastCopy) {
            replaced.put(failed, mayBeLastCopy);
            return new DeviceId(new UUID(1, 3));
        }

        @Override
        public int nearlyFullPercent() {
            return 85;
        }

        @Override
        public boolean hasHeartbeat(ProcessId process, Duration within) {
            return heartbeats.contains(process.node().value());
        }

        @Override
        public Links links() {
            return links;
        }

        @Override
        public SortedMap<Integer, EncodedSpace> encodedSpace() {
            return new TreeMap<>();
        }

        @Override
        public List<ScrubStatus> scrubs() {
            return List.of();
        }

        @Override
        public List<Schemas.Disk> disks(DeviceId device) {
            return List.of();
        }

        public HostFencing fencing() {
            return (volume, _, _, done) -> {
                fenced.add(volume);
                done.accept(!unavailable.contains(volume));
            };
        }

        public VolumeSnapshots snapshots() {
            return (volumes, command, executor, done) -> {
                held.addAll(volumes);
                if (volumes.stream().anyMatch(unavailable::contains)) {
                    done.accept(new Outcome.Rejected(0, Outcome.Reason.STALE, "no owner; retry"));
                } else {
                    new FakeSnapshots(metadata).change(volumes, command, executor, done);
                }
            };
        }

        public ImportWriter importWriter() {
            return new ImportWriter() {
                @Override
                public CompletableFuture<IoResult> submit(UUID stream, IoRequest request) {
                    imported.add(request);
                    return CompletableFuture.completedFuture(IoResult.DONE);
                }

                @Override
                public boolean isHostIoQueued() {
                    return false;
                }
            };
        }

        public BlockGroups groups() {
            return (request, shard, done) -> {
                if (request instanceof PgRequest.ReadSnapshot read) {
                    byte[] data = new byte[read.length()];
                    Arrays.fill(data, (byte) 1);
                    int[] sums = new int[data.length / 4096];
                    Arrays.fill(sums, Crc32c.of(data, 0, 4096));
                    done.accept(new PgReply.Done(Payload.of(data), sums));
                    return () -> {};
                }
                clockNanos.addAndGet(lookNanos);
                listRequests++;
                ChunkPage page =
                        switch (request) {
                            case PgRequest.ListOwn own -> page(own.pg(), own.chunk(), own.count());
                            case PgRequest.ListChanges list ->
                                    page(list.pg(), list.chunk(), list.count());
                            default -> throw new AssertionError(request);
                        };
                done.accept(new PgReply.Done(page.encode(), new int[0]));
                return () -> {};
            };
        }

        private ChunkPage page(PgId pg, ChunkId first, int count) {
            int groups = metadata.state().pools().get(pg.pool()).pgCount();
            long end = first.index() + (long) count * groups;
            BitSet blocks = new BitSet();
            blocks.set(3);
            List<ChunkChanges> changes = new ArrayList<>();
            for (long chunk : changedChunks.subSet(first.index(), end)) {
                if (isChanged && (chunk - first.index()) % groups == 0) {
                    if (changes.size() == ChunkPage.CHUNKS_MAX) {
                        return new ChunkPage(changes, chunk);
                    }
                    changes.add(new ChunkChanges(chunk, blocks, new BitSet()));
                }
            }
            return new ChunkPage(changes, end);
        }

        @Override
        public boolean canVote() {
            return true;
        }

        @Override
        public Set<NodeId> voters() {
            return Set.of(new NodeId(1), new NodeId(2), new NodeId(3));
        }

        @Override
        public CompletableFuture<Void> takeOut(NodeId node) {
            return node.equals(new NodeId(5))
                    ? CompletableFuture.failedFuture(new IllegalStateException("no heir"))
                    : CompletableFuture.completedFuture(null);
        }

        @Override
        public UsageCounts usageCounts() {
            return new UsageLedger(clockNanos::get);
        }

        @Override
        public Growth growth() {
            return Growth.UNKNOWN;
        }

        @Override
        public Optional<Schemas.Copying> copying() {
            return Optional.empty();
        }
    }

    final class FakePeers implements NodeClient {
        @Override
        public Map<NodeId, Schemas.Local> ask(Collection<NodeRecord> nodes) {
            return answers(nodes);
        }

        @Override
        public <T> Map<NodeId, T> get(Collection<NodeRecord> nodes, String path, Class<T> type) {
            Map<NodeId, T> answers = new TreeMap<>();
            for (NodeRecord node : nodes) {
                int id = node.id().value();
                if (type == Schemas.LocalUsage.class && usage.containsKey(id)) {
                    answers.put(node.id(), type.cast(usage.get(id)));
                }
            }
            if (type == Schemas.HostPaths.class) {
                peerPaths.forEach((node, paths) -> answers.put(node, type.cast(paths)));
            }
            return answers;
        }

        @Override
        public byte[] download(NodeRecord node, String path, Duration timeout) {
            post(node, path, "", timeout);
            return send("GET", path.split("\\?", 2)[0], "").body();
        }

        @Override
        public ApiResponse post(NodeRecord node, String path, Object body, Duration timeout) {
            if (down.contains(node.id().value())) {
                throw ControlException.unavailable("node_silent", "it is down", "start it");
            }
            return ApiResponse.empty();
        }
    }

    Map<NodeId, Schemas.Local> answers(Collection<NodeRecord> nodes) {
        Map<NodeId, Schemas.Local> answers = new TreeMap<>();
        for (NodeRecord node : nodes) {
            if (!down.contains(node.id().value())) {
                answers.put(
                        node.id(),
                        new Schemas.Local(
                                Fixtures.CLUSTER,
                                node.id().value(),
                                Long.toHexString(node.incarnation()),
                                true,
                                false,
                                true,
                                1,
                                List.of(),
                                null,
                                new Schemas.NodeKeys(
                                        otherKeys
                                                .getOrDefault(node.id().value(), KEYS.keys().ids())
                                                .stream()
                                                .map(KeyId::toString)
                                                .toList(),
                                        null),
                                null,
                                stalled.get(node.id().value()),
                                null,
                                List.of(),
                                System.currentTimeMillis(),
                                null,
                                null,
                                null,
                                null));
            }
        }
        answers.computeIfPresent(new NodeId(2), (_, answer) -> withReports(answer));
        return answers;
    }

    private Schemas.Local withReports(Schemas.Local answer) {
        ObjectNode json = Json.MAPPER.valueToTree(answer);
        json.setAll((ObjectNode) Json.MAPPER.readTree(nodeTwoReports));
        return Json.MAPPER.treeToValue(json, Schemas.Local.class);
    }

    /** Has the nodes register with this build. */
    void run(Build build, int... nodes) {
        for (int node : nodes) {
            var record = metadata.state().nodes().get(new NodeId(node));
            metadata.apply(
                    new ClusterCommand.Announce(new ClusterCommand.ReturnNode(record), build));
        }
    }

    /** The path may have a query. */
    public ApiResponse send(String method, String path, String body) {
        String[] parts = path.split("\\?", 2);
        if (parts.length > 1) {
            return query(method, parts[0], parts[1], body);
        }
        return api.handle(
                new ApiRequest(method, path, Map.of(), body.getBytes(StandardCharsets.UTF_8)));
    }

    public ApiResponse send(String method, String path, String body, String key) {
        return api.handle(
                new ApiRequest(
                        method,
                        path,
                        Map.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new Caller("192.0.2.7", "ann"),
                        key));
    }

    /** Sends a request that must succeed. Single quotes stand for double ones. */
    public JsonNode succeed(String method, String path, String body) {
        ApiResponse response = send(method, "/v1/" + path, body.replace('\'', '"'));
        assertThat(response.status())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isBetween(200, 299);
        return Json.MAPPER.readTree(response.body());
    }

    /** The subjects of a health code's conditions. */
    public List<String> raised(HealthCode code) {
        return get("/v1/health", Schemas.HealthReport.class).conditions().stream()
                .filter(each -> each.code().equals(code.name()))
                .map(Schemas.Condition::subject)
                .toList();
    }

    public <T> T get(String path, Class<T> type) {
        ApiResponse response = send("GET", path, "");
        assertThat(response.status()).isEqualTo(200);
        return Json.MAPPER.readValue(response.body(), type);
    }

    public Schemas.Failure failure(ApiResponse response, int status) {
        assertThat(response.status()).isEqualTo(status);
        Schemas.Failure failure = Json.MAPPER.readValue(response.body(), Schemas.Failure.class);
        assertThat(failure.message()).isNotBlank();
        assertThat(failure.remedy()).isNotBlank();
        return failure;
    }

    public Schemas.Volume create(String body) {
        ApiResponse response = send("POST", "/v1/volumes", body);
        assertThat(response.status())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(201);
        return Json.MAPPER.readValue(response.body(), Schemas.Volume.class);
    }

    public ApiResponse query(String method, String path, String query, String body) {
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : query.split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            parameters.put(pair[0], pair[1]);
        }
        return api.handle(
                new ApiRequest(method, path, parameters, body.getBytes(StandardCharsets.UTF_8)));
    }
}
