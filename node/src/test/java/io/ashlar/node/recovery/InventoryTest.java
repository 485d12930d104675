package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node with two data disks and an empty metadata directory tells a recovery. */
final class InventoryTest {
    @TempDir private Path root;

    private final FakeMetadata metadata = new FakeMetadata();
    private NodeConfiguration configuration;

    @BeforeEach
    void createNode() throws IOException {
        try (OneNode node = new OneNode(root, metadata, 2)) {
            configuration = node.configuration;
        }
    }

    @Test
    void aDeviceWhoseIndexDiskIsLostIsAbsent() throws IOException {
        Files.createSymbolicLink(
                root.resolve("disk1").resolve(IndexLink.NAME), root.resolve("ssd/index"));

        assertThat(inventory(configuration).devices())
                .extracting(Inventory.Device::condition)
                .containsExactly(Inventory.Condition.USABLE, Inventory.Condition.ABSENT);
    }

    @Test
    void theVolumesOfALargeDisksPartAreUnknown() throws IOException {
        Path disk = configuration.dataDirectories().getFirst();
        var export = new StateExport(metadata.state(), 1, 2);
        new ExportDirectory(disk).write(export, RecoveryFiles.encode(export));
        Path part = Files.createDirectory(disk.resolve("part-2"));
        DeviceId id =
                RocksChunkDevice.format(
                        configuration.device(part, new BootTimeClock()), RandomSource.seeded(99));
        try (NodeDirectory directory = configuration.openDirectory()) {
            var disks =
                    new LocalDisks(
                            configuration,
                            directory,
                            new ControlPlaneRepair(configOf(configuration), List.of()));
            Map<DeviceId, List<String>> foreign =
                    disks.admit(_ -> false, OptionalLong.empty(), true).foreign();
            assertThat(foreign.get(id)).containsExactly("*");
            assertThat(foreign.get(RocksChunkDevice.identify(disk).orElseThrow()))
                    .doesNotContain("*");
        }
    }

    @Test
    void aDamagedStampBelongsToNoGeneration() throws IOException {
        Files.writeString(root.resolve("disk1").resolve(DataDirectory.STAMP_FILE), "\0\0");

        assertThat(inventory(configuration).usable().map(new Branch(0, Timeline.NONE)::includes))
                .containsExactly(true, false);
    }

    @Test
    void theConfigurationOfAnotherNodeDoesNotClaimTheMetadataDirectory() throws IOException {
        String yaml = Files.readString(root.resolve("node.yaml")).replace("node: 1", "node: 2");
        NodeConfiguration other =
                ConfigurationFile.read(Files.writeString(root.resolve("other.yaml"), yaml));

        assertThatThrownBy(() -> inventory(other))
                .hasMessageContainingAll("belongs to", "node.yaml");
        assertThat(inventory(configuration).usable()).hasSize(2);
    }

    @Test
    void inventoriesAndSurveysArriveAsTheyWereSent() {
        NodeRecord node = metadata.state().nodes().firstEntry().getValue();
        Optional<SavedState> export =
                Optional.of(
                        new SavedState(new StateExport(metadata.state(), 1, 2), "an export", true));
        var timeline = new Timeline(List.of(new Timeline.Segment(1, 2, -3)), 4);
        var device =
                new Inventory.Device(
                        node.devices().getFirst(),
                        Inventory.Condition.FAILED,
                        "a reason",
                        Stamp.of(5).planning(6),
                        timeline,
                        export);
        var inventory = new Inventory(node, export, timeline, List.of(device, device));
        var layer = new Survey.Layer(new VolumeId(1), 2, 3, true);
        var survey =
                new Survey(
                        node,
                        "key",
                        List.of(
                                new Survey.Replica(
                                        OneNode.GROUP,
                                        device.id(),
                                        1,
                                        3,
                                        2,
                                        true,
                                        List.of(layer),
                                        4)));

        for (Object sent : List.of(inventory, survey)) {
            assertThat(
                            SurveyJson.mapper()
                                    .readValue(
                                            SurveyJson.mapper().writeValueAsBytes(sent),
                                            sent.getClass()))
                    .isEqualTo(sent);
        }
    }

    @Test
    void aWitnessThatMustRejoinHasNoLog() throws IOException {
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
        var files = new MetadataFiles(Files.createDirectory(root.resolve("witness")));
        NodeConfiguration witness =
                ConfigurationFile.read(Files.writeString(root.resolve("witness.yaml"), text));
        new ControlPlaneRepair(configOf(witness), List.of()).createLog(metadata.state().at(100));
        assertThat(inventory(witness).log()).isPresent();

        Files.writeString(files.rejoinMarker(), "went-back");
        assertThat(inventory(witness).log()).isEmpty();
    }

    private static Inventory inventory(NodeConfiguration node) {
        try (NodeDirectory directory = node.openDirectory()) {
            var steps =
                    new RecoverySteps(
                            node,
                            () -> new ControlPlaneStart(node, directory, configOf(node)),
                            _ -> {
                                throw new AssertionError("an inventory opens no device");
                            },
                            System::nanoTime);
            return SurveyJson.mapper()
                    .readValue(
                            steps.take(
                                    Schemas.RecoveryStep.builder()
                                            .step("inventory")
                                            .cluster(node.cluster())
                                            .run(new UUID(1, 1))
                                            .build()),
                            Inventory.class);
        }
    }

    private static MetadataConfig configOf(NodeConfiguration node) {
        return new MetadataConfig(
                node.node(),
                node.cluster(),
                new MetadataFiles(node.metadataDirectory()).raft(),
                node.addresses().raft().toString(),
                List.of(),
                false,
                new UUID(1, 1),
                MetadataConfig.Timing.DEFAULT,
                _ -> {},
                Optional.empty());
    }
}
