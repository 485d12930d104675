package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The start and the survey of a node whose disks have another history than the cluster. Node 1 has
 * two disks and the only replica of a pool; node 2 is the Raft leader.
 */
final class OtherHistoryTest {
    @TempDir private Path root;

    private final FakeMetadata metadata = new FakeMetadata();
    private final List<MetadataServer> servers = new ArrayList<>();
    private final List<Voter> voters = new ArrayList<>();
    private OneNode node;
    private MetadataFiles files;

    @BeforeEach
    void createNode() throws IOException {
        metadata.activate(4);
        node = new OneNode(root, metadata, 2);
        files = new MetadataFiles(node.configuration.metadataDirectory());
        metadata.apply(createVolume("db"));
    }

    @AfterEach
    void close() {
        servers.forEach(MetadataServer::close);
        node.close();
    }

    @Test
    void theExportOnAFailedDiskDoesNotCount() throws IOException {
        ControlState cluster = ofCluster(metadata.state());
        startLeader(cluster);
        createLog(config(1, files.raft()), cluster);
        export(0, cluster);
        export(1, ofNode(metadata.state(), 500));

        start(node.devices.subList(0, 1));

        assertThat(files.rejoinMarker()).doesNotExist();
    }

    @Test
    void aDiskOfAnotherHistoryIsNoticedBesideNewerOnes() throws IOException {
        ControlState cluster = ofCluster(metadata.state());
        startLeader(cluster);
        createLog(config(1, files.raft()), cluster);
        export(0, cluster);
        export(1, ofNode(metadata.state(), 60));

        assertThatThrownBy(() -> start(node.devices))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("newer data");
    }

    @Test
    void aDiscardDeletesTheExportsOfTheOtherHistory() throws IOException {
        startLeader(ofCluster(metadata.state()));
        export(0, ofNode(metadata.state(), 500));
        Files.writeString(files.rejoinMarker(), "discard-newer-data");

        start(node.devices);

        assertThat(ExportDirectory.newestOf(node.configuration)).isEmpty();
    }

    @Test
    void aDiscardIsRefusedIfTheClusterNeedsReplicasThatTheOtherHistoryHasChanged()
            throws IOException {
        ControlState common = metadata.state();
        startLeader(ofCluster(common));
        Files.writeString(files.rejoinMarker(), "discard-newer-data");
        VolumeRecord db = common.volumes().firstEntry().getValue();

        assertDiscardIsRefused(common.withVolume(db.withLayers(db.layers().opened())));
        metadata.apply(createVolume("later"));
        assertDiscardIsRefused(metadata.state());
        metadata.replaceState(common);
        metadata.apply(new ClusterCommand.SplitPool(1, 2));
        assertDiscardIsRefused(metadata.state());
    }

    private void assertDiscardIsRefused(ControlState own) throws IOException {
        export(0, ofNode(own, 500));

        assertThatThrownBy(() -> start(node.devices))
                .isInstanceOf(OperatorException.class)
                .hasMessageContainingAll("pool default", "Nothing was changed");
        assertThat(ExportDirectory.newestOf(node.configuration)).isPresent();
    }

    @Test
    void theSurveyOfAWitnessThatMustRejoinHasNoLog() throws IOException {
        String text =
                """
                cluster: %s
                node: 3
                witness: true
                addresses: {data: '127.0.0.1:2', liveness: '127.0.0.1:3', raft: '127.0.0.1:4', api: '127.0.0.1:5'}
                voters: [{node: 3, raft: '127.0.0.1:4'}]
                metadataDirectory: witness
                """
                        .formatted(Fixtures.CLUSTER);
        var directory = new MetadataFiles(Files.createDirectory(root.resolve("witness")));
        NodeConfiguration witness =
                ConfigurationFile.read(Files.writeString(root.resolve("witness.yaml"), text));
        List<String> warnings = new ArrayList<>();
        try (var stopped = new StoppedNode(witness, root.resolve("native"), warnings::add)) {
            createLog(config(3, directory.raft()), ofCluster(metadata.state()));
            assertThat(stopped.survey().log()).isPresent();

            Files.writeString(directory.rejoinMarker(), "went-back");

            assertThat(stopped.survey().log()).isEmpty();
            assertThat(warnings).singleElement().asString().contains("earlier image");
        }
    }

    @Test
    void aRecoverySaysThatItPrefersAKeptReplica() throws IOException {
        ControlState state = metadata.state();
        PgConfig group = state.placementGroups().firstEntry().getValue();
        export(
                0,
                state.withGroup(
                        group.withRestarts(RestartPoints.NONE.with(group.epoch() + 1, 0, true))));
        var range = new BlockRange(state.volumes().firstEntry().getValue().chunk(0), 0, 1);
        var entry = new LogEntry(group.epoch(), 1, LogEntry.Kind.WRITE, range);
        Blocks data = Blocks.checksummed(Payload.of(new byte[Sizes.BLOCK_BYTES]));
        var written = new CompletableFuture<WriteResult>();
        node.devices
                .getFirst()
                .write(
                        List.of(
                                new StoreOp.Append(group.id(), entry, data),
                                new StoreOp.Committed(group.id(), 1)),
                        Runnable::run,
                        written::complete);
        assertThat(written)
                .succeedsWithin(Duration.ofSeconds(60))
                .isInstanceOf(WriteResult.Durable.class);
        node.close();
        node.devices.clear();

        List<String> report = new ArrayList<>();
        var recovery = new RecoveryStart(List.of(), Optional.empty(), false, true);
        try (var stopped = new StoppedNode(node.configuration, root.resolve("native"), _ -> {})) {
            assertThatThrownBy(() -> recovery.run(stopped, report::add))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContainingAll("replicas on node 1", "lose what was written since");
        }
        assertThat(report).singleElement().asString().contains("kept on node 1");
    }

    private VolumeCommand.CreateVolume createVolume(String name) {
        return new VolumeCommand.CreateVolume(
                name, "default", 4 << 20, 4 << 20, 512, 0, node.self, -1);
    }

    private static ControlState ofCluster(ControlState state) {
        return state.at(100).withHistory(History.NONE.beginning(2, 50, 111));
    }

    private static ControlState ofNode(ControlState state, long index) {
        return state.at(index).withHistory(History.NONE.beginning(2, 50, 222));
    }

    private void export(int disk, ControlState state) throws IOException {
        var export = new StateExport(state, 0, 2);
        new ExportDirectory(node.configuration.dataDirectories().get(disk))
                .write(export, RecoveryFiles.encode(export));
    }

    private void startLeader(ControlState state) throws IOException {
        MetadataConfig config = config(2, root.resolve("leader"));
        createLog(config, state);
        MetadataServer leader = MetadataServer.start(config);
        servers.add(leader);
        voters.add(new Voter(config.node(), config.raftAddress()));
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(leader.client()::isLeader);
    }

    private void start(List<ChunkDevice> working) throws IOException {
        ControlPlaneStart.prepare(
                System::nanoTime,
                node.configuration,
                config(1, files.raft()),
                ControlPlaneStart.Devices.of(working, List.of()));
    }

    private static void createLog(MetadataConfig config, ControlState state) throws IOException {
        new ControlPlaneRepair(config, List.of()).createLog(state);
    }

    private MetadataConfig config(int id, Path directory) throws IOException {
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new MetadataConfig(
                    new NodeId(id),
                    Fixtures.CLUSTER,
                    directory,
                    "127.0.0.1:" + free.getLocalPort(),
                    voters,
                    false,
                    new UUID(id, 1),
                    MetadataConfig.Timing.DEFAULT,
                    _ -> {},
                    Optional.empty());
        }
    }
}
