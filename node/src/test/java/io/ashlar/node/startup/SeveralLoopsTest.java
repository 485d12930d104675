package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.data.Payload;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.time.Clock;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.Shards;
import io.ashlar.replication.transport.TcpTransport;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.service.VolumeNode;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes in one process, whole but for Raft and iSCSI, with more event loops than a small
 * machine gives a node: so the parts that a request passes meet on different ones.
 */
final class SeveralLoopsTest {
    private static final int LOOPS = 3;
    private static final int HOSTS = 9;
    private static final int SLOTS = 8;
    private static final int SLOT_BYTES = 256 * 1024;
    private static final int[] LENGTHS = {512, 4096, 12_288, 4096, 1536, 65_536, 4096, SLOT_BYTES};
    private static final int BREAKS = 6;
    private static final long PROGRESS = 200;

    @TempDir private Path directory;

    private final Clock clock = new BootTimeClock();
    private final RandomSource random = RandomSource.system();
    private final FakeMetadata metadata = new FakeMetadata();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();
    private final Map<NodeId, Map<Lane, InetSocketAddress>> addresses = new ConcurrentHashMap<>();
    private final AtomicLong answered = new AtomicLong();
    private volatile boolean isOver;

    /**
     * Acknowledged writes are read, whatever loops they pass, while streams break; and when a node
     * has gone, with a volume that it owned and groups that it led.
     */
    @Test
    @Tag("long")
    void hostsReadWhatTheyWroteWhateverBreaks() {
        metadata.apply(new ClusterCommand.InitializeCluster(Fixtures.CLUSTER));
        metadata.activate(FormatVersion.NEWEST.number());
        List<Node> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(new Node(id));
        }
        metadata.apply(
                new ClusterCommand.CreatePool(
                        "default", 3, 2, Planner.place(16, 3, metadata.state().nodes().values())));
        List<VolumeId> volumes = new ArrayList<>();
        for (Node node : nodes) {
            metadata.submit(
                    new VolumeCommand.CreateVolume(
                            "of-" + node.self.node(),
                            "default",
                            64 << 20,
                            4 << 20,
                            512,
                            0,
                            node.self,
                            volumes.size()),
                    Runnable::run,
                    _ -> {});
            volumes.add(metadata.state().volumes().lastKey());
        }
        nodes.forEach(Node::start);
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < HOSTS; i++) {
            // Each by another node and loop than its neighbours, to volumes of all owners.
            hosts.add(new Host(i, nodes.get(i % 3), volumes.get(i / 3)));
        }
        hosts.forEach(Host::begin);
        for (int i = 0; i < BREAKS; i++) {
            awaitProgress();
            TcpTransport transport = nodes.get(i % 3).transport;
            transport.peers(List.of());
            transport.peers(ids());
        }
        awaitProgress();
        Node gone = nodes.getLast();
        gone.stop();
        gone.transport.close();
        List<Host> left = hosts.stream().filter(host -> host.node != gone).toList();
        left.forEach(host -> host.wanted.set(PROGRESS / HOSTS));
        await(() -> left.stream().allMatch(host -> host.wanted.get() <= 0) || !bugs.isEmpty());
        isOver = true;
        await(() -> left.stream().allMatch(host -> host.running.get() == 0) || !bugs.isEmpty());
        assertThat(bugs).isEmpty();
        nodes.forEach(Node::stop);
        nodes.forEach(node -> node.transport.close());
        nodes.forEach(Node::close);
    }

    private static List<NodeId> ids() {
        return List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    }

    private void awaitProgress() {
        long before = answered.get();
        await(() -> answered.get() >= before + PROGRESS || !bugs.isEmpty());
        assertThat(bugs).isEmpty();
    }

    private static void await(java.util.concurrent.Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(120))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private final class Node {
        final ProcessId self;
        final Shards loops;
        final Shards others;
        final ChunkDevice device;
        final TcpTransport transport;
        final ReplicationNode groups;
        final VolumeNode volumes;

        Node(int id) {
            self = new ProcessId(new NodeId(id), 100 + id);
            DeviceConfig config =
                    DeviceConfig.of(
                                    directory.resolve("device" + id),
                                    Fixtures.CLUSTER,
                                    self.node(),
                                    clock)
                            .withNativeDirectory(directory.resolve("native"))
                            .withReserveBytes(DeviceConfig.RESERVE_BYTES_MIN)
                            .withMemory(8 << 20, 8 << 20);
            DeviceId deviceId = RocksChunkDevice.format(config, random);
            device = RocksChunkDevice.open(config, _ -> false);
            NodeRecord record = Fixtures.node(id, self.incarnation());
            metadata.apply(
                    new ClusterCommand.RegisterNode(
                            record.withDeviceBytes(
                                    new LinkedHashMap<>(Map.of(deviceId, 1L << 40)))));
            loops = Shards.create(LOOPS, "loops-" + id, bugs::add);
            others = Shards.create(1, "liveness-" + id, bugs::add);
            transport =
                    new TcpTransport(
                            self,
                            Fixtures.CLUSTER,
                            loops.all(),
                            others.get(0),
                            new InetSocketAddress("127.0.0.1", 0),
                            new InetSocketAddress("127.0.0.1", 0),
                            (lane, node) ->
                                    Optional.ofNullable(addresses.get(node))
                                            .map(lanes -> lanes.get(lane)),
                            random,
                            bugs::add,
                            16 << 20,
                            () -> false,
                            Optional.empty(),
                            Optional.empty());
            groups =
                    new ReplicationNode(
                            clock,
                            ReplicationSettings.DEFAULT,
                            ScrubSettings.DEFAULT,
                            PgRules.ALL,
                            transport,
                            metadata,
                            new VolumeCiphers(() -> ClusterKeys.NONE),
                            ExternalImages.NONE,
                            List.of(device),
                            List.copyOf(loops.all()),
                            others.get(0),
                            load -> Thread.ofVirtual().start(load),
                            reason -> bugs.add(new AssertionError(reason)));
            volumes =
                    new VolumeNode(
                            self,
                            clock,
                            random,
                            Nonces.system(),
                            List.copyOf(loops.all()),
                            transport,
                            groups,
                            metadata,
                            () -> ClusterKeys.NONE,
                            groups::isIsolated,
                            groups::links,
                            groups::freePercent,
                            VolumeSettings.defaults(),
                            FenceRules.ALL);
        }

        void start() {
            transport.start();
            addresses.put(
                    self.node(),
                    Map.of(
                            Lane.DATA, transport.address(Lane.DATA),
                            Lane.LIVENESS, transport.address(Lane.LIVENESS)));
            transport.peers(ids());
            groups.start();
            volumes.start();
        }

        void stop() {
            volumes.stop();
            groups.stop();
        }

        void close() {
            others.close();
            loops.close();
            device.close();
        }
    }

    /** Writes and reads places of its own, one command for each at a time; lives on its shard. */
    private final class Host {
        private final Node node;
        private final VolumeId volume;
        private final Shard shard;
        private final long base;
        private final Random choice;
        private final int[] written = new int[SLOTS];
        private final AssociationId id;
        final AtomicLong running = new AtomicLong(SLOTS);
        final AtomicLong wanted = new AtomicLong();

        Host(int number, Node node, VolumeId volume) {
            this.node = node;
            this.volume = volume;
            this.shard = node.loops.get((number + number / 3) % LOOPS);
            this.base = (long) number * SLOTS * SLOT_BYTES;
            this.choice = new Random(number);
            this.id = new AssociationId("host" + number, "host" + number + ",1", node.self.node());
        }

        void begin() {
            node.volumes.service().associate(id, _ -> {}, shard, this::open);
        }

        private void open(Association association) {
            HostConnection connection =
                    association.openConnection(new ConnectionProof.Pings(shard::execute));
            for (int slot = 0; slot < SLOTS; slot++) {
                next(connection, slot);
            }
        }

        private void next(HostConnection connection, int slot) {
            if (isOver) {
                running.decrementAndGet();
            } else if (choice.nextBoolean()) {
                write(connection, slot, written[slot] + 1);
            } else {
                read(connection, slot);
            }
        }

        private void onAnswered() {
            answered.incrementAndGet();
            wanted.decrementAndGet();
        }

        private long place(int slot) {
            return base + (long) slot * SLOT_BYTES;
        }

        private long stamp(HostConnection connection) {
            connection.received(48, true);
            return connection.stamp();
        }

        private void write(HostConnection connection, int slot, int value) {
            connection.submit(
                    new IoRequest.Write(volume, place(slot), contents(slot, value), false),
                    stamp(connection),
                    result -> {
                        if (result instanceof IoResult.Done) {
                            written[slot] = value;
                            onAnswered();
                            next(connection, slot);
                        } else {
                            again(() -> write(connection, slot, value));
                        }
                    });
        }

        private void read(HostConnection connection, int slot) {
            connection.submit(
                    new IoRequest.Read(volume, place(slot), LENGTHS[slot]),
                    stamp(connection),
                    result -> {
                        if (result instanceof IoResult.Done(Payload data)) {
                            assertThat(data.equals(contents(slot, written[slot])))
                                    .as("%s reads value %s of %s", id, written[slot], slot)
                                    .isTrue();
                            onAnswered();
                            next(connection, slot);
                        } else {
                            again(() -> read(connection, slot));
                        }
                    });
        }

        /** As initiators do when they are told that the target is busy. */
        private void again(Runnable command) {
            shard.schedule(5_000_000, command);
        }

        private Payload contents(int slot, int value) {
            ByteBuffer bytes = ByteBuffer.allocate(LENGTHS[slot]);
            while (value != 0 && bytes.hasRemaining()) {
                bytes.putInt(value).putInt(slot);
            }
            return Payload.of(bytes.array());
        }
    }
}
