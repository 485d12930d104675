package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every disk has the newest state soon, whatever happens to another. */
final class StateExportsTest {
    @TempDir private Path root;

    private final FakeMetadata metadata = new FakeMetadata();

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    private boolean isCurrent(Path disk) {
        return new ExportDirectory(disk)
                .newest(Fixtures.CLUSTER)
                .filter(export -> export.state().equals(metadata.state()))
                .isPresent();
    }

    @Test
    void aDiskThatRefusesExportsIsReportedAndHoldsUpNoOther() throws Exception {
        try (OneNode node = new OneNode(root, metadata, 2)) {
            Path good = node.configuration.dataDirectories().getFirst();
            Path bad = node.configuration.dataDirectories().getLast();
            Path obstacle = Files.createFile(bad.resolve("control-state"));
            try (StateExports exports =
                    new StateExports(
                                    node.configuration,
                                    node.self,
                                    metadata,
                                    () -> 1,
                                    node::localDevices,
                                    Environment.system(System::nanoTime))
                            .start(new TaskRunner(System::nanoTime))) {
                await(() -> isCurrent(good) && !exports.problems().isEmpty());
                assertThat(exports.problems())
                        .singleElement()
                        .asString()
                        .startsWith(bad.toString());

                Files.delete(obstacle);
                await(() -> isCurrent(bad) && exports.problems().isEmpty());
                metadata.apply(new HostCommand.CreateHost("iqn.2026-01.example:last"));
            }
            await(() -> isCurrent(good) && isCurrent(bad));
            assertThat(good.resolve("control-state/node.yaml"))
                    .hasSameTextualContentAs(node.configuration.file());
        }
    }

    @Test
    void nothingIsWrittenToTheMountPointOfADiskThatIsGone() throws Exception {
        try (OneNode node = new OneNode(root, metadata, 2)) {
            Path good = node.configuration.dataDirectories().getFirst();
            Path gone = node.configuration.dataDirectories().getLast();
            // As after a lazy unmount: the device's open files still work.
            Files.move(gone, root.resolve("unmounted"));
            Files.createDirectory(gone);
            try (StateExports exports =
                    new StateExports(
                                    node.configuration,
                                    node.self,
                                    metadata,
                                    () -> 1,
                                    node::localDevices,
                                    Environment.system(System::nanoTime))
                            .start(new TaskRunner(System::nanoTime))) {
                await(() -> isCurrent(good) && (isCurrent(gone) || !exports.problems().isEmpty()));
                assertThat(gone).isEmptyDirectory();
                assertThat(exports.problems()).singleElement().asString().contains("mounted");
            } finally {
                Files.move(gone, root.resolve("mount-point"));
                Files.move(root.resolve("unmounted"), gone);
            }
        }
    }

    @Test
    void exportsArePrivateBoundedAndCheckedWhenRead() throws IOException {
        metadata.apply(new ClusterCommand.InitializeCluster(Fixtures.CLUSTER));
        ExportDirectory disk = new ExportDirectory(root);
        for (int index = 8; index <= 12; index++) {
            var export = new StateExport(metadata.state().at(index), 0, 1);
            disk.write(export, RecoveryFiles.encode(export));
        }
        Path directory = root.resolve("control-state");
        Path newest = directory.resolve("0-12.backup");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("0-10.backup", "0-11.backup", "0-12.backup");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(newest)))
                .isEqualTo("rw-------");
        assertThat(disk.newest(new UUID(7, 7))).as("of another cluster").isEmpty();
        StateExport intact = disk.newest(Fixtures.CLUSTER).orElseThrow();
        assertThat(disk.isOutdated(intact)).isFalse();

        byte[] bytes = Files.readAllBytes(newest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(newest, bytes);
        StateExport older = disk.newest(Fixtures.CLUSTER).orElseThrow();
        assertThat(older.state().index()).isEqualTo(11);
        assertThat(disk.isOutdated(older)).isTrue();

        disk.markOutdated();
        assertThat(disk.isOutdated(intact)).isTrue();
        disk.write(intact, RecoveryFiles.encode(intact));
        assertThat(disk.isOutdated(intact)).isFalse();
    }
}
