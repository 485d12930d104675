package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.RandomSource;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.testsupport.FakeMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in the recovery of a node that has two data disks, and an empty metadata directory. */
final class ReinstalledNodeTest {
    @TempDir private Path root;

    private final List<String> warnings = new ArrayList<>();
    private NodeConfiguration configuration;

    @BeforeEach
    void createNode() throws IOException {
        FakeMetadata metadata = new FakeMetadata();
        try (OneNode node = new OneNode(root, metadata, 2)) {
            configuration = node.configuration;
        }
        var export = new StateExport(metadata.state(), 0, 2);
        new ExportDirectory(configuration.dataDirectories().getFirst())
                .write(export, RecoveryFiles.encode(export));
    }

    @Test
    void theReportNamesADiskThatTheConfigurationLacks() throws IOException {
        assertThat(report(configuration)).doesNotContain("Node 1");

        assertThat(report(edited(", " + root.resolve("disk1"), "")))
                .contains("Node 1 lacks 1 of its 2 devices", deviceIn("disk1"))
                .doesNotContain(deviceIn("disk0"));
    }

    @Test
    void theReportNamesADiskThatWasOutOfService() throws IOException {
        Path failed = Files.createDirectory(root.resolve("failed"));
        RocksChunkDevice.format(
                configuration.device(failed, new BootTimeClock()), RandomSource.system());

        assertThat(report(edited("disk1]", "disk1, " + failed + "]")))
                .contains("Node 1 had 1 of its 3 devices out of service", deviceIn("failed"));
    }

    @Test
    void aDeviceWhoseIndexDiskIsLostIsLeftOut() throws IOException {
        Files.createSymbolicLink(
                root.resolve("disk1").resolve(IndexLink.NAME), root.resolve("ssd/index"));

        assertThat(report(configuration)).contains("Node 1 lacks 1 of its 2 devices");
        assertThat(warnings).singleElement().asString().contains("disk1", "ssd/index");
    }

    @Test
    void aSurveyWithoutMountedDisksDoesNotClaimTheMetadataDirectory() throws IOException {
        Files.move(root.resolve("disk0"), root.resolve("unmounted0"));
        Files.move(root.resolve("disk1"), root.resolve("unmounted1"));
        Files.createDirectory(root.resolve("disk0"));
        Files.createDirectory(root.resolve("disk1"));
        NodeConfiguration other = edited("node: 1", "node: 2");

        assertThatThrownBy(() -> report(other)).hasMessageContaining("mount its disks");

        assertThat(root.resolve("metadata/identity")).doesNotExist();
    }

    @Test
    void theConfigurationOfAnotherNodeDoesNotClaimTheMetadataDirectory() throws IOException {
        NodeConfiguration other = edited("node: 1", "node: 2");

        assertThatThrownBy(() -> report(other)).hasMessageContainingAll("belongs to", "node.yaml");

        assertThat(report(configuration)).contains("Surveyed: node 1");
    }

    private String deviceIn(String directory) {
        return RocksChunkDevice.identify(root.resolve(directory)).orElseThrow().toString();
    }

    private NodeConfiguration edited(String text, String replacement) throws IOException {
        String yaml = Files.readString(root.resolve("node.yaml")).replace(text, replacement);
        return ConfigurationFile.read(Files.writeString(root.resolve("edited.yaml"), yaml));
    }

    private String report(NodeConfiguration node) {
        List<String> report = new ArrayList<>();
        try (var stopped = new StoppedNode(node, root.resolve("native"), warnings::add)) {
            new RecoveryStart(List.of(), Optional.empty(), true, true).run(stopped, report::add);
        }
        return report.getFirst();
    }
}
