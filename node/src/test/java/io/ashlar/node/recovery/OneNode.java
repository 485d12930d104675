package io.ashlar.node.recovery;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A registered node with real devices, and a pool of one group with one replica. */
final class OneNode implements AutoCloseable {
    static final PgId GROUP = new PgId(1, 0);

    final ProcessId self = new ProcessId(new NodeId(1), 10);
    final NodeConfiguration configuration;
    final List<ChunkDevice> devices = new ArrayList<>();
    final NodeRecord record;

    OneNode(Path root, FakeMetadata metadata, int disks) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (int i = 0; i < disks; i++) {
            paths.add(Files.createDirectory(root.resolve("disk" + i)));
        }
        Files.createDirectory(root.resolve("metadata"));
        String text =
                """
                cluster: %s
                node: 1
                addresses: {iscsi: '127.0.0.1:1', data: '127.0.0.1:2', liveness: '127.0.0.1:3', raft: '127.0.0.1:4', api: '127.0.0.1:5'}
                voters: [{node: 1, raft: '127.0.0.1:4'}]
                metadataDirectory: metadata
                dataDirectories: %s
                limits: {deviceReserveBytes: 64MiB}
                """
                        .formatted(Fixtures.CLUSTER, paths);
        configuration = ConfigurationFile.read(Files.writeString(root.resolve("node.yaml"), text));
        LinkedHashMap<DeviceId, Long> sizes = new LinkedHashMap<>();
        for (Path path : paths) {
            DeviceConfig config = configuration.device(path, new BootTimeClock());
            sizes.put(RocksChunkDevice.format(config, RandomSource.system()), 1L << 40);
            devices.add(RocksChunkDevice.open(config, _ -> false));
        }
        record = Fixtures.node(1, self.incarnation()).withDeviceBytes(sizes);
        metadata.apply(new ClusterCommand.InitializeCluster(Fixtures.CLUSTER));
        metadata.apply(new ClusterCommand.RegisterNode(record));
        metadata.apply(
                new ClusterCommand.CreatePool(
                        "default", 1, 1, Planner.place(1, 1, List.of(record))));
    }

    List<LocalDevice> localDevices() {
        return IntStream.range(0, devices.size())
                .mapToObj(i ->
                        new LocalDevice(
                                devices.get(i).id(),
                                configuration.dataDirectories().get(i),
                                Optional.of(devices.get(i)),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()))
                .toList();
    }

    @Override
    public void close() {
        devices.forEach(ChunkDevice::close);
    }
}
