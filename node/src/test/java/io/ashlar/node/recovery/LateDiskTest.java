package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.files.FileTree;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.testsupport.FakeMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with two disks was recovered without the one that has the only write. That disk has no
 * state export, unless a test adds one.
 */
final class LateDiskTest {
    @TempDir private Path root;

    private NodeConfiguration both;
    private NodeConfiguration withoutLate;
    private MetadataFiles files;
    private Path lateDisk;
    private ControlState before;

    @BeforeEach
    void recoverWithoutTheDisk() throws IOException {
        FakeMetadata metadata = new FakeMetadata();
        Path other;
        try (OneNode node = new OneNode(root, metadata, 2)) {
            both = node.configuration;
            metadata.apply(
                    new VolumeCommand.CreateVolume(
                            "db", "default", 4 << 20, 4 << 20, 512, 0, node.self, -1));
            PgConfig group = metadata.state().placementGroups().get(OneNode.GROUP);
            int late =
                    node.record.devices().indexOf(group.members().get(node.self.node()).device());
            var chunk = metadata.state().volumes().firstEntry().getValue().chunk(0);
            write(node.devices.get(late), group, new BlockRange(chunk, 0, 1));
            lateDisk = both.dataDirectories().get(late);
            other = both.dataDirectories().get(1 - late);
        }
        String yaml =
                Files.readString(root.resolve("node.yaml"))
                        .replace(both.dataDirectories().toString(), List.of(other).toString());
        withoutLate = ConfigurationFile.read(Files.writeString(root.resolve("one.yaml"), yaml));
        files = new MetadataFiles(both.metadataDirectory());
        before = metadata.state();
        export(other, new StateExport(before, 0, 2));
        assertThat(recover(withoutLate, Optional.empty(), true))
                .contains("up-to-date replica: 0 of 1");
    }

    @Test
    void theDiskIsRefusedAfterTheRecoveredNodeHasRun() throws IOException {
        start(withoutLate);
        exportTheLog();

        assertThatThrownBy(() -> start(both))
                .hasMessageContainingAll("has newer data", lateDisk.toString());

        start(withoutLate);
    }

    @Test
    void theDiskIsRefusedWithoutARaftLog() throws IOException {
        exportTheLog();
        FileTree.delete(files.raft());

        assertThatThrownBy(() -> start(both)).hasMessageContaining("has newer data");
    }

    @Test
    void aSecondRecoveryKeepsItsData() {
        assertThatThrownBy(() -> start(both)).hasMessageContaining("ashlar recovery start");

        assertThat(recover(both, Optional.empty(), false))
                .contains("is abandoned", "up-to-date replica: 1 of 1");

        start(both);
    }

    @Test
    void afterTheNodeHasRunASecondRecoveryNeedsTheDisksExport() throws IOException {
        export(lateDisk, new StateExport(before, 0, 2));
        exportTheLog();
        assertThatThrownBy(() -> start(both)).hasMessageContaining("--backup");
        Path export = lateDisk.resolve("control-state/0-" + before.index() + ".backup");

        assertThat(recover(both, Optional.of(export), false))
                .contains("is abandoned", "up-to-date replica: 1 of 1");

        start(both);
    }

    @Test
    void aDiskWithoutNewerWritesIsRefusedForChangesInItsExport() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        export(lateDisk, new StateExport(before, 0, 2));
        start(both);

        exportALaterChange();

        assertThatThrownBy(() -> start(both)).hasMessageContaining("the change 'revoke'");
    }

    @Test
    void aSecondRecoveryDoesNotDropTheChangesInTheDisksExport() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        Path export = exportALaterChange();
        exportTheLog();

        assertThatThrownBy(() -> recover(both, Optional.empty(), false))
                .hasMessageContainingAll("the change 'revoke'", export.toString(), "--backup");
        try (var stopped = new StoppedNode(both, root.resolve("native"), _ -> {})) {
            assertThat(stopped.unsurveyedChanges().orElseThrow()).contains(export.toString());
        }

        recover(both, Optional.of(export), false);
        try (var stopped = new StoppedNode(both, root.resolve("native"), _ -> {})) {
            assertThat(stopped.survey().log().orElseThrow().state().administration().audit())
                    .extracting(AuditEntry::action)
                    .contains("revoke");
        }
    }

    @Test
    void theReportNamesTheChangesThatAreGivenUp() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        exportALaterChange();
        exportTheLog();

        assertThat(recover(both, Optional.empty(), true))
                .containsSubsequence("What will be lost", "the change 'revoke'", "Volumes served")
                .doesNotContain("no sign of any");
    }

    @Test
    void theRefusalNamesTheExportIfTheDiskAlsoHasNewerWrites() throws IOException {
        Path export = exportALaterChange();
        exportTheLog();

        assertThatThrownBy(() -> recover(both, Optional.empty(), false))
                .hasMessageContainingAll(export.toString(), "--backup", "is unused");

        assertThat(recover(both, Optional.of(export), false))
                .contains("up-to-date replica: 1 of 1");
    }

    @Test
    void theRefusalForNewerWritesAloneMentionsTheExport() throws IOException {
        export(lateDisk, new StateExport(before, 0, 2));
        exportTheLog();

        assertThatThrownBy(() -> recover(both, Optional.empty(), false))
                .hasMessageContaining("--backup");
    }

    @Test
    void theReportMentionsADamagedExport() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        export(lateDisk, new StateExport(before, 0, 2));
        Files.write(exportALaterChange(), new byte[100]);
        exportTheLog();

        assertThat(recover(both, Optional.empty(), false))
                .contains(lateDisk.toString(), "is damaged")
                .doesNotContain("no sign of any");
    }

    @Test
    void aRejoinIsRefusedForChangesThatTheSurveyLeftOut() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        exportALaterChange();
        exportTheLog();

        try (var leader = new SecondNode(root, both)) {
            assertThatThrownBy(() -> rejoin(both, leader))
                    .hasMessageContainingAll("the change 'revoke'", lateDisk.toString());
        }
    }

    @Test
    void aRejoinAcceptsASurveyedDiskWithoutOtherChanges() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        export(lateDisk, new StateExport(before, 0, 2));
        exportTheLog();

        try (var leader = new SecondNode(root, both)) {
            rejoin(both, leader);
        }

        assertThat(files.raft()).doesNotExist();
    }

    @Test
    void aRejoinDoesNotSuggestUnmountingWhichItWouldRefuse() throws IOException {
        exportTheLog();

        try (var leader = new SecondNode(root, withoutLate)) {
            changeTheDisk(new StoreOp.PutState(OneNode.GROUP, Payload.of(new byte[] {-1})));
            assertThatThrownBy(() -> rejoin(both, leader))
                    .hasMessageContaining("dataDirectories")
                    .hasMessageNotContaining("unmount");

            rejoin(withoutLate, leader);
        }
    }

    @Test
    void anOlderExportWithoutOtherChangesIsNotNeeded() throws IOException {
        changeTheDisk(new StoreOp.DropGroup(OneNode.GROUP));
        export(lateDisk, new StateExport(before, 0, 2));
        exportTheLog();

        assertThat(recover(both, Optional.empty(), false)).doesNotContain("--backup");
    }

    @Test
    void aDiskWithOlderReplicasNeedsARaftLog() throws IOException {
        changeTheDisk(
                new StoreOp.ReplaceLog(OneNode.GROUP, List.of()),
                new StoreOp.Committed(OneNode.GROUP, 0));
        start(both);
        exportTheLog();
        FileTree.delete(files.raft());

        assertThatThrownBy(() -> start(both)).hasMessageContaining("run 'ashlar node rejoin'");
    }

    @Test
    void anUnreadableDiskIsRefusedWithARemedyThatNeedsNoRunningNode() {
        changeTheDisk(new StoreOp.PutState(OneNode.GROUP, Payload.of(new byte[] {-1})));

        assertThatThrownBy(() -> start(both))
                .isInstanceOf(OperatorException.class)
                .hasMessageContainingAll(lateDisk.toString(), "unmount", "dataDirectories");
    }

    private Path exportALaterChange() throws IOException {
        var entry = new AuditEntry(before.index() + 1, 0, both.node(), "", "", "revoke", "", "");
        ControlState later =
                before.at(entry.index()).withAdministration(before.administration().with(entry));
        export(lateDisk, new StateExport(later, 0, 2));
        return lateDisk.resolve("control-state/0-" + later.index() + ".backup");
    }

    private void changeTheDisk(StoreOp... ops) {
        try (var device =
                RocksChunkDevice.open(both.device(lateDisk, new BootTimeClock()), _ -> false)) {
            write(device, ops);
        }
    }

    private static void write(ChunkDevice device, PgConfig group, BlockRange range) {
        var entry = new LogEntry(group.epoch(), 1, LogEntry.Kind.WRITE, range);
        Blocks data = Blocks.checksummed(Payload.of(new byte[Sizes.BLOCK_BYTES]));
        write(
                device,
                new StoreOp.Append(group.id(), entry, data),
                new StoreOp.Committed(group.id(), 1));
    }

    private static void write(ChunkDevice device, StoreOp... ops) {
        var written = new CompletableFuture<WriteResult>();
        device.write(List.of(ops), Runnable::run, written::complete);
        assertThat(written).succeedsWithin(Duration.ofSeconds(60)).isEqualTo(WriteResult.DURABLE);
    }

    /** What the running node would do. */
    private void exportTheLog() throws IOException {
        try (var stopped = new StoppedNode(withoutLate, root.resolve("native"), _ -> {})) {
            export(withoutLate.dataDirectories().getFirst(), stopped.survey().log().orElseThrow());
        }
    }

    private static void export(Path disk, StateExport export) throws IOException {
        new ExportDirectory(disk).write(export, RecoveryFiles.encode(export));
    }

    private String recover(NodeConfiguration node, Optional<Path> export, boolean acceptsLoss) {
        List<String> report = new ArrayList<>();
        try (var stopped = new StoppedNode(node, root.resolve("native"), _ -> {})) {
            new RecoveryStart(List.of(), export, acceptsLoss, false).run(stopped, report::add);
        }
        return String.join("\n", report);
    }

    private void rejoin(NodeConfiguration node, SecondNode leader) throws IOException {
        Files.write(files.rejoinMarker(), new byte[0]);
        start(node, leader.voters());
    }

    private void start(NodeConfiguration node) {
        start(node, List.of());
    }

    private void start(NodeConfiguration node, List<Voter> voters) {
        MetadataConfig config = SecondNode.configOf(node, voters);
        List<ChunkDevice> devices = new ArrayList<>();
        try {
            for (Path path : node.dataDirectories()) {
                devices.add(
                        RocksChunkDevice.open(node.device(path, new BootTimeClock()), _ -> false));
            }
            ControlPlaneStart.prepare(
                    System::nanoTime,
                    node,
                    config,
                    ControlPlaneStart.Devices.of(devices, List.of()));
        } finally {
            devices.forEach(ChunkDevice::close);
        }
    }
}
