package io.ashlar.node.recovery;

import static org.awaitility.Awaitility.await;

import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Node 2, with an empty disk. It recovers the cluster from a survey of node 1, and leads it. */
final class SecondNode implements AutoCloseable {
    private final NodeConfiguration node;
    private final MetadataServer leader;

    /**
     * @param root the directory of node 1
     */
    SecondNode(Path root, NodeConfiguration surveyed) throws IOException {
        Path survey = root.resolve("node1.survey");
        try (var stopped = new StoppedNode(surveyed, root.resolve("native"), _ -> {})) {
            Files.write(survey, RecoveryFiles.encode(stopped.survey()));
        }
        node = create(root);
        try (var stopped = new StoppedNode(node, root.resolve("native"), _ -> {})) {
            new RecoveryStart(List.of(survey), Optional.empty(), false, false)
                    .run(stopped, _ -> {});
        }
        var repair = new ControlPlaneRepair(configOf(node, voters()), List.of());
        leader =
                MetadataServer.start(
                        configOf(node, voters()), repair.storedGeneration().orElseThrow());
        await().atMost(Duration.ofSeconds(60)).until(leader.client()::isLeader);
    }

    private static NodeConfiguration create(Path root) throws IOException {
        Path first = root.resolve("node.yaml");
        String disks = ConfigurationFile.read(first).dataDirectories().toString();
        Path home = Files.createDirectory(root.resolve("two"));
        Path disk = Files.createDirectory(home.resolve("disk"));
        Files.createDirectory(home.resolve("metadata"));
        String yaml =
                Files.readString(first)
                        .replace(disks, List.of(disk).toString())
                        .replace("node: 1", "node: 2")
                        .replace("127.0.0.1:4", freeAddress());
        var created = ConfigurationFile.read(Files.writeString(home.resolve("node.yaml"), yaml));
        var _ =
                RocksChunkDevice.format(
                        created.device(disk, new BootTimeClock()), RandomSource.system());
        return created;
    }

    private static String freeAddress() throws IOException {
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + free.getLocalPort();
        }
    }

    static MetadataConfig configOf(NodeConfiguration node, List<Voter> voters) {
        return new MetadataConfig(
                node.node(),
                Fixtures.CLUSTER,
                new MetadataFiles(node.metadataDirectory()).raft(),
                node.addresses().raft().toString(),
                voters,
                false,
                new UUID(node.node().value(), 1),
                MetadataConfig.Timing.DEFAULT,
                _ -> {},
                Optional.empty());
    }

    List<Voter> voters() {
        return List.of(new Voter(node.node(), node.addresses().raft().toString()));
    }

    @Override
    public void close() {
        leader.close();
    }
}
