package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
                .contains("Node 1 lacks 1 of its 2 devices");
    }

    @Test
    void theReportNamesADiskThatWasOutOfService() throws IOException {
        Path failed = Files.createDirectory(root.resolve("failed"));
        RocksChunkDevice.format(
                configuration.device(failed, new BootTimeClock()), RandomSource.system());

        assertThat(report(edited("disk1]", "disk1, " + failed + "]")))
                .contains("Node 1 had 1 of its 3 devices out of service");
    }

    @Test
    void theConfigurationOfAnotherNodeDoesNotClaimTheMetadataDirectory() throws IOException {
        NodeConfiguration other = edited("node: 1", "node: 2");

        assertThatThrownBy(() -> report(other)).hasMessageContainingAll("belongs to", "node.yaml");

        assertThat(report(configuration)).contains("Surveyed: node 1");
    }

    private NodeConfiguration edited(String text, String replacement) throws IOException {
        String yaml = Files.readString(root.resolve("node.yaml")).replace(text, replacement);
        return ConfigurationFile.read(Files.writeString(root.resolve("edited.yaml"), yaml));
    }

    private String report(NodeConfiguration node) {
        List<String> report = new ArrayList<>();
        try (var stopped = new StoppedNode(node, root.resolve("native"), _ -> {})) {
            new RecoveryStart(List.of(), Optional.empty(), true, true).run(stopped, report::add);
        }
        return report.getFirst();
    }
}
