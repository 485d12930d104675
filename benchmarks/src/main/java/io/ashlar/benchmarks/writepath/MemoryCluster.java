package io.ashlar.benchmarks.writepath;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.Check;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.service.VolumeNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Three nodes' volume and replication layers on the calling thread, each with a real device and one
 * volume.
 */
final class MemoryCluster implements AutoCloseable {
    static final String DEVICE_PREFIX = "node";

    private static final int NODES = 3;

    private static final int GROUPS = 64;
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int FILL_BYTES = 256 << 10;
    private static final UUID CLUSTER = new UUID(1, 1);

    /** The nodes' timers see 10,000 writes a second. */
    private static final long NANOS_PER_WRITE = 100_000;

    private static final long START_STEP_NANOS = 20_000_000;
    private static final int START_STEPS = 250;

    private final Loop loop = new Loop();
    private final MemoryMetadata metadata = new MemoryMetadata(loop);
    private final List<ChunkDevice> devices = new ArrayList<>();
    private final List<Host> hosts = new ArrayList<>();
    private final int depth;

    /**
     * @param depth of each volume's queue
     */
    MemoryCluster(Path directory, long volumeBytes, int depth) {
        this.depth = depth;
        metadata.apply(new ClusterCommand.InitializeCluster(CLUSTER));
        for (int id = 1; id <= NODES; id++) {
            register(new NodeId(id), directory);
        }
        metadata.apply(new ClusterCommand.FinalizeUpgrade(FormatVersion.NEWEST.number()));
        List<NodeRecord> nodes = List.copyOf(metadata.state().nodes().values());
        metadata.apply(
                new ClusterCommand.CreatePool(
                        "default", NODES, 2, Planner.place(GROUPS, NODES, nodes)));
        List<VolumeNode> services = start(nodes);
        for (int i = 0; i < NODES; i++) {
            ProcessId owner = nodes.get(i).process();
            var volume =
                    new VolumeId(
                            metadata.apply(
                                    new VolumeCommand.CreateVolume(
                                            "v" + i,
                                            "default",
                                            volumeBytes,
                                            CHUNK_BYTES,
                                            512,
                                            i * GROUPS / NODES,
                                            owner,
                                            i)));
            settle();
            services.get(i)
                    .service()
                    .associate(
                            new AssociationId("host" + i, "port" + i, owner.node()),
                            _ -> {},
                            loop,
                            association ->
                                    hosts.add(new Host(volume, volumeBytes, association, loop)));
        }
        settle();
        Check.invariant(hosts.size() == NODES, "only %s hosts have logged in", hosts.size());
        for (long filled = 0; filled < volumeBytes; filled += FILL_BYTES) {
            write(FILL_BYTES, 1);
        }
    }

    private void register(NodeId node, Path directory) {
        DeviceConfig config =
                DeviceConfig.of(
                                directory.resolve(DEVICE_PREFIX + node.value()),
                                CLUSTER,
                                node,
                                new BootTimeClock())
                        .withNativeDirectory(directory.resolve("native"))
                        .withReserveBytes(DeviceConfig.RESERVE_BYTES_MIN);
        DeviceId device = RocksChunkDevice.format(config, RandomSource.seeded(node.value()));
        devices.add(RocksChunkDevice.open(config, _ -> false));
        String address = "127.0.0." + node.value() + ":1";
        var record =
                new NodeRecord(
                        node,
                        1,
                        new UUID(node.value(), 1),
                        "rack" + node.value(),
                        new NodeRecord.Addresses(address, address, address, address, address),
                        new LinkedHashMap<>(Map.of(device, 1L << 40)),
                        NodeRecord.AdminState.ACTIVE,
                        NodeRecord.Settings.NONE);
        metadata.apply(
                new ClusterCommand.Announce(
                        new ClusterCommand.RegisterNode(record), Build.CURRENT));
    }

    private List<VolumeNode> start(List<NodeRecord> nodes) {
        List<MemoryTransport> transports = new ArrayList<>();
        List<ReplicationNode> groups = new ArrayList<>();
        List<VolumeNode> services = new ArrayList<>();
        for (NodeRecord node : nodes) {
            var transport = new MemoryTransport(node.process(), loop);
            var replication =
                    new ReplicationNode(
                            loop,
                            ReplicationSettings.DEFAULT,
                            ScrubSettings.DEFAULT,
                            PgRules.ALL,
                            transport,
                            metadata,
                            new VolumeCiphers(() -> ClusterKeys.NONE),
                            ExternalImages.NONE,
                            List.of(devices.get(transports.size())),
                            List.of(loop),
                            loop,
                            loop,
                            reason -> {
                                throw new IllegalStateException(reason);
                            });
            transports.add(transport);
            groups.add(replication);
            services.add(
                    new VolumeNode(
                            node.process(),
                            loop,
                            RandomSource.seeded(node.id().value()),
                            byte[]::new,
                            List.of(loop),
                            transport,
                            replication,
                            metadata,
                            () -> ClusterKeys.NONE,
                            replication,
                            replication::links,
                            replication::freePercent,
                            VolumeSettings.defaults(),
                            FenceRules.ALL));
        }
        MemoryTransport.connect(transports);
        groups.forEach(ReplicationNode::start);
        services.forEach(VolumeNode::start);
        return services;
    }

    /** Lets the timers run for some seconds, and the devices answer. */
    private void settle() {
        for (int i = 0; i < START_STEPS; i++) {
            loop.advance(START_STEP_NANOS);
            do {
                loop.runUntilIdle();
            } while (loop.awaitTask(2_000_000));
        }
    }

    /** Completes this many writes of a size on each volume, and returns the number of all. */
    int write(int bytes, int writes) {
        loop.advance(NANOS_PER_WRITE * NODES * writes);
        hosts.forEach(host -> host.start(bytes, depth, writes));
        loop.runUntil(this::isDone);
        return NODES * writes;
    }

    private boolean isDone() {
        for (Host host : hosts) {
            if (!host.isDone()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        devices.forEach(ChunkDevice::close);
    }
}
