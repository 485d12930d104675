package io.ashlar.node.recovery;

import static io.ashlar.node.recovery.RealNode.NO_OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.testsupport.Fixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recoveries of whole nodes, through their APIs. */
@Tag("long")
final class RecoveredNodeTest {
    @TempDir private Path root;

    private RealNode node;

    @BeforeEach
    void found() throws Exception {
        node = new RealNode(root, 1, null);
        node.start();
        node.await("/v1/status", "HEALTHY");
        assertThat(node.send("POST", "/v1/volumes", "{\"name\":\"db\",\"bytes\":1073741824}"))
                .contains("\"name\":\"db\"");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Choices choices(String lost, String keep, String... volumes) {
        return new Choices(
                lost == null ? Set.of() : Set.of(lost),
                Optional.ofNullable(keep),
                Set.of(volumes),
                false,
                Optional.empty());
    }

    @Test
    void aLateDiskStaysUnchangedUntilItIsKeptOrWiped() throws Exception {
        assertThatThrownBy(() -> node.recover(NO_OPTIONS, false))
                .hasMessageContaining("--stop-cluster");
        node.stop();
        String first = node.deviceIn("one");
        String late = node.deviceIn("two");
        Map<Path, String> files = node.filesIn("two");
        node.unmount("two");
        node.erase("metadata/raft");
        node.start();
        node.await(
                "/v1/status",
                Fixtures.CLUSTER.toString(),
                "NODE_STANDBY",
                "has no Raft log",
                "\"name\":\"db\"");

        assertThatThrownBy(() -> node.recover(NO_OPTIONS, false))
                .hasMessageContainingAll("is empty", "--lost " + late);
        assertThatThrownBy(() -> node.recover(choices(late, null), false))
                .hasMessageContaining("--accept-loss db");
        node.recover(choices(late, null, "db"), false);
        node.awaitReady();
        assertThat(node.filesIn("two")).isEmpty();

        node.stop();
        node.mount("two");
        node.start();
        node.await("/v1/health", "DEVICE_FOREIGN", late);
        node.awaitReady();
        for (String request : List.of("{\"force\":true}", "{\"acceptLoss\":[\"da*\"]}")) {
            assertThat(node.send("POST", "/v1/nodes/1/devices/" + late + "/replace", request))
                    .contains("--wipe --accept-loss db");
        }
        assertThatThrownBy(() -> node.recover(NO_OPTIONS, true))
                .hasMessageContainingAll("--keep", first, late);
        assertThat(node.filesIn("two")).isEqualTo(files);

        assertThat(node.recover(choices(null, late, "db"), true))
                .contains("left unchanged: device " + first);
        node.awaitReady();
        node.await("/v1/health", "DEVICE_FOREIGN", first);
        assertThat(
                        node.send(
                                "POST",
                                "/v1/nodes/1/devices/" + first + "/replace",
                                "{\"acceptLoss\":[\"d*\"]}"))
                .contains("\"failed\":\"" + first);

        node.stop();
        assertThat(node.filesIn("one").keySet())
                .noneMatch(file -> file.toString().startsWith("aside"));
        node.start();
        node.awaitReady();
        assertThat(node.send("GET", "/v1/local", "")).doesNotContain("\"foreign\":true", first);
    }

    @Test
    void aDiskThatReturnsAfterItWasReplacedIsForeign() throws Exception {
        node.stop();
        String late = node.deviceIn("two");
        node.unmount("two");
        node.start();
        node.recover(choices(late, null, "db"), true);
        node.awaitReady();
        node.stop();
        Files.createFile(node.home.resolve("two").resolve(DataDirectory.NEW_DISK_MARKER));
        node.start();
        node.awaitReady();
        assertThat(node.deviceIn("two")).isNotEqualTo(late);

        node.stop();
        Path file = node.home.resolve("node.yaml");
        Files.writeString(
                file, Files.readString(file).replace("[one, two]", "[one, two, two.away]"));
        node.start();
        node.await("/v1/health", "DEVICE_FOREIGN", late);
        node.awaitReady();
        assertThat(node.send("POST", "/v1/nodes/1/devices/" + late + "/replace", "{}"))
                .contains("--wipe --accept-loss db");
    }

    @Test
    void anInterruptedRecoveryIsRepeatedAndTheOtherNodeRejoins() throws Exception {
        try (var second = new RealNode(root, 2, node)) {
            second.start();
            second.awaitReady();

            RemoteNodes interrupted = node.stopAll(NO_OPTIONS, true);
            Set<DeviceId> devices = new RecoveryProposal(interrupted, NO_OPTIONS, 0).devices();
            interrupted.stamp(new NodeId(2), 7, devices);
            second.stop();
            second.start();
            second.await("/v1/health", "NODE_STANDBY", "repeat 'ashlar recovery start'");
            assertThatThrownBy(() -> interrupted.stamp(new NodeId(2), 8, devices))
                    .hasMessageContaining("has restarted");

            assertThat(node.recover(NO_OPTIONS, false))
                    .contains("nodes 1, 2; devices: 4", "served at once: 1 of 1");
            assertThatThrownBy(() -> interrupted.survey(devices))
                    .isInstanceOf(OperatorException.class);
            second.awaitReady();
            node.await("/v1/status", "HEALTHY");
            assertThat(second.send("GET", "/v1/local", "")).doesNotContain("\"foreign\":true");

            // Without the list of its devices, it cannot know that this is a mount point.
            second.stop();
            second.unmount("two");
            second.erase("metadata");
            Files.createFile(second.home.resolve("metadata/rejoin"));
            second.start();
            second.awaitReady();
            second.await("/v1/health", "DEVICE_FAILED", "is empty");
            assertThat(second.filesIn("two")).isEmpty();
        }
    }

    @Test
    void aDiskOfAnotherTimelineStaysForeignWithoutItsExports() throws Exception {
        node.stop();
        var exports = new ExportDirectory(node.home.resolve("two"));
        ControlState state = exports.newest(Fixtures.CLUSTER).orElseThrow().state();
        var other =
                new StateExport(state.at(500).withHistory(History.NONE.beginning(1, 1, 222)), 0, 1);
        exports.write(other, RecoveryFiles.encode(other));
        Map<Path, String> files = node.filesIn("two");

        node.start();
        node.await("/v1/health", "DEVICE_FOREIGN", node.deviceIn("two"));
        node.stop();
        assertThat(node.filesIn("two")).isEqualTo(files);

        node.erase("two/control-state");
        node.start();
        node.await("/v1/health", "DEVICE_FOREIGN", node.deviceIn("two"));
    }

    @Test
    void devicesThatAnOlderReleaseHasRecoveredGetTheirStamps() throws Exception {
        node.recover(NO_OPTIONS, true);
        node.awaitReady();
        node.await("/v1/status", "HEALTHY");
        node.stop();
        Path stamp = node.home.resolve("one").resolve(DataDirectory.STAMP_FILE);
        String generation = Files.readString(stamp);
        Files.delete(stamp);

        node.start();
        node.await("/v1/status", "HEALTHY");
        assertThat(stamp).hasContent(generation);
    }
}
