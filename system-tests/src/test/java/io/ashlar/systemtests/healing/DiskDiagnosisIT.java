package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The cluster names a disk that is slow, one that predicts its failure, and one that has died. */
@Tag("faults")
@Tag("needs.gcc")
@Tag("needs.libc6-dev")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DiskDiagnosisIT {
    private static final int NODE = 2;
    private static final Duration DELAY = Duration.ofMillis(900);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));

    @TempDir private static Path reports;

    @TempDir(factory = InMemory.class)
    private static Path otherDisk;

    private static DevCluster cluster;
    private static FailingDisk disk;
    private static int lun;

    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "ashlar-disk");
        }
    }

    @BeforeAll
    static void start() throws Exception {
        disk = new FailingDisk(HOME, TARGET, "io-delays");
        cluster =
                new DevCluster(
                        HOME,
                        TARGET.resolve("diagnosis"),
                        Integer.getInteger("ashlar.portOffset", 0) + 200,
                        List.of("--devices", "2", "--device-size", "768MiB", "--heap", "512m"),
                        disk.environment());
        cluster.destroy();
        cluster.start();
        lun = cluster.volume("db", "256MiB");
    }

    @AfterAll
    static void stop() throws Exception {
        disk.repair();
        cluster.destroy();
    }

    private static JsonNode device(int index) throws Exception {
        return cluster.api(1).node(NODE).path("devices").path(index);
    }

    /** Writes a block in each chunk, and so to every group. */
    private static void writeEverywhere(MultipathClient host, int chunks) throws Exception {
        for (long chunk = 0; chunk < chunks; chunk++) {
            byte[] block = new byte[4096];
            Arrays.fill(block, (byte) 1);
            host.write(chunk * (4 << 20) / host.blockBytes(), block);
        }
    }

    @Test
    @Order(1)
    void theSlowestCommandsNameTheDelayedDisk() throws Exception {
        JsonNode slow = device(1);
        // An SSD with this delay would count as stalled, and its replicas would be removed.
        cluster.ashlar(1, "device", "set", "" + NODE, slow.path("id").asString(), "--class", "hdd")
                .orThrow();
        try (MultipathClient host =
                cluster.host("slowest", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            writeEverywhere(host, 64);
            disk.delay(slow.path("directory").asString(), DELAY);
            writeEverywhere(host, 16);
        } finally {
            disk.repair();
        }

        JsonNode commands =
                cluster.ashlarJson(3, "top", "--slowest", "--since", "10min").path("commands");
        List<JsonNode> delayed =
                commands.valueStream()
                        .filter(command ->
                                command.at("/stages/deviceMillis").asDouble()
                                                + command.at("/stages/copiesMillis").asDouble()
                                        > 0.9 * DELAY.toMillis())
                        .toList();
        assertThat(delayed)
                .as(commands.toString())
                .hasSizeGreaterThan(2)
                .allSatisfy(command -> {
                    assertThat(command.at("/lastReplica/node").asInt()).isEqualTo(NODE);
                    assertThat(command.at("/lastReplica/device")).isEqualTo(slow.path("id"));
                    assertThat(command.path("host").asString()).contains("slowest");
                    assertThat(command.path("volume").asString()).isEqualTo("db");
                    assertThat(
                                    command.path("stages")
                                            .valueStream()
                                            .mapToDouble(JsonNode::asDouble)
                                            .sum())
                            .isCloseTo(command.path("millis").asDouble(), within(0.01));
                });
        String table = cluster.ashlar(1, "top", "--slowest", "--since", "10min").orThrow().output();
        System.out.println(table);
        assertThat(table)
                .contains("write 4 KiB", "node 2, device " + slow.path("directory").asString());

        String otlp =
                cluster.ashlar(1, "top", "--slowest", "--since", "10min", "--otlp")
                        .orThrow()
                        .output();
        Files.writeString(TARGET.resolve("slowest-spans.json"), otlp);
        assertThat(JsonMapper.shared().readTree(otlp).at("/resourceSpans/0/scopeSpans/0/spans"))
                .filteredOn(span -> span.path("traceId").equals(delayed.getFirst().path("id")))
                .hasSizeGreaterThan(2)
                .anySatisfy(span ->
                        assertThat(span.path("attributes").toString())
                                .contains(slow.path("id").asString()));
        cluster.awaitHealthy();
    }

    @Test
    @Order(2)
    void aFailingDiskIsDrainedOnceAndKeepsItsIdentityWhenItHasDied() throws Exception {
        String name = device(0).at("/disks/0/name").asString("");
        assumeFalse(name.isEmpty(), "the build directory is on no block device");
        Path sequence = Path.of("/sys/block", name, "diskseq");
        String report =
                Files.readString(HOME.resolve("node/src/test/resources/smart/nvme-failing.json"))
                        .replaceFirst(
                                "\"diskseq\": \"\\d+\", \"slot\": \"\"",
                                "\"diskseq\": \"%s\", \"slot\": \"Slot 07\""
                                        .formatted(
                                                Files.exists(sequence)
                                                        ? Files.readString(sequence).strip()
                                                        : ""));
        Files.writeString(reports.resolve(name + ".json"), report);
        for (int i = 0; i < 2; i++) {
            cluster.ashlar(
                            1,
                            "device",
                            "set",
                            "2",
                            device(i).path("id").asString(),
                            "--class",
                            "ssd")
                    .orThrow();
        }
        Path second = Path.of(device(1).path("directory").asString());
        cluster.stopNode(NODE);
        // A drain needs a device on another disk.
        Path moved = otherDisk.resolve("data");
        assertThat(
                        new ProcessBuilder("mv", second.toString(), moved.toString())
                                .inheritIO()
                                .start()
                                .waitFor())
                .isZero();
        Files.createSymbolicLink(second, moved);
        // The development cluster appends this file to the configuration of a node that it starts.
        Files.writeString(
                cluster.directory().resolve("transport.yaml"),
                "smart: {directory: '%s', drainFailing: true}\n".formatted(reports));
        cluster.startNode(NODE);

        Waiting.until(
                "it is drained",
                TIMEOUT,
                () ->
                        device(0).path("draining").asBoolean(false)
                                && device(0).path("replicas").asInt(1) == 0,
                () -> device(0).toString());
        String identity = name + " (QEMU NVMe Ctrl, serial NV0002, Slot 07)";
        assertThat(cluster.ashlar(1, "health").output()).contains("DISK_FAILING", identity);
        assertThat(cluster.ashlar(1, "node", "show", "2").orThrow().output())
                .containsPattern("NV0002 +Slot 07.*failing");

        String id = device(0).path("id").asString();
        Path directory = Path.of(device(0).path("directory").asString());
        cluster.ashlar(1, "device", "uncordon", "2", id).orThrow();
        cluster.stopNode(NODE);
        cluster.startNode(NODE);
        Files.writeString(reports.resolve(name + ".json"), report.replace("NV0002", "NV0003"));
        Waiting.until(
                "it reads the new report", TIMEOUT, () -> device(0).toString().contains("NV0003"));
        assertThat(device(0).path("draining").asBoolean()).isFalse();

        cluster.stopNode(NODE);
        Files.move(directory, directory.resolveSibling("pulled"));
        Files.delete(reports.resolve(name + ".json"));
        cluster.startNode(NODE);
        Waiting.until(
                "health names the dead disk",
                TIMEOUT,
                () ->
                        cluster.ashlar(1, "health")
                                .output()
                                .replaceAll("\\s+", " ")
                                .contains("it is on disk " + identity.replace("NV0002", "NV0003")),
                () -> cluster.ashlar(1, "health").output());
    }
}
