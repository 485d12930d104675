package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** remove-node.yml stops a node only when its fragments have moved, too. */
@Tag("deploy")
@Tag("needs.ansible")
final class DrainTasksIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int MIB = 1 << 20;
    private static final int VOLUME_BYTES = 64 * MIB;

    @TempDir Path directory;

    @Test
    void theDrainOfANodeWithOnlyFragmentsIsAwaited() throws Exception {
        try (DevCluster cluster =
                new DevCluster(
                        HOME,
                        Path.of(System.getProperty("ashlar.target"), "drain-tasks"),
                        Integer.getInteger("ashlar.portOffset", 0) + 560,
                        List.of(
                                "--nodes",
                                "4",
                                "--devices",
                                "1",
                                "--event-loops",
                                "1",
                                "--heap",
                                "512m"),
                        Map.of())) {
            cluster.destroy();
            cluster.start();
            encode(cluster);
            // The empty replicas move at once, and the fragments take some time.
            run(cluster, "cluster set --copy-rate-min 1M --copy-rate-max 1M");
            int node = withoutReplicaOfData(cluster);

            play(cluster, node).orThrow();

            assertThat(cluster.api(1).node(node).path("fragments").asBoolean(false)).isFalse();
        }
    }

    private static void run(DevCluster cluster, String command) throws Exception {
        cluster.ashlar(1, command.split(" ")).orThrow();
    }

    private static void encode(DevCluster cluster) throws Exception {
        run(cluster, "pool create cold --replicas 2 --groups 1");
        int lun = cluster.volume("data", VOLUME_BYTES + "", "--pool", "cold");
        byte[] data = new byte[MIB];
        new SplittableRandom(1).nextBytes(data);
        try (MultipathClient host = cluster.host("writer", lun, MultipathOptions.DEFAULT, 1)) {
            for (int at = 0; at < VOLUME_BYTES; at += MIB) {
                host.write(at / host.blockBytes(), data);
            }
        }
        run(cluster, "pool set cold --code 2+1 --cold-after 2s");
        Waiting.until(
                "the volume is encoded",
                TIMEOUT,
                () ->
                        cluster.api(1).get("/v1/capacity").findValues("liveBytes").stream()
                                .anyMatch(bytes -> bytes.asLong() == VOLUME_BYTES));
    }

    private static int withoutReplicaOfData(DevCluster cluster) throws Exception {
        String pool = cluster.api(1).get("/v1/pools/cold").path("id").asInt() + ".";
        List<Integer> members =
                cluster.api(1)
                        .placementGroups()
                        .valueStream()
                        .filter(group -> group.path("id").asString().startsWith(pool))
                        .flatMap(group -> group.path("members").valueStream())
                        .map(JsonNode::asInt)
                        .toList();
        return IntStream.of(4, 3, 2)
                .filter(node -> !members.contains(node))
                .findFirst()
                .orElseThrow();
    }

    /** The tasks reach this cluster by its API, since it has no installed node. */
    private Program.Result play(DevCluster cluster, int node) throws Exception {
        Path command =
                Files.writeString(
                        directory.resolve("ashlar"),
                        "#!/bin/bash\nexec '%s' \"${@/--local/--api=%s}\"\n"
                                .formatted(HOME.resolve("bin/ashlar"), cluster.apiUrl(1)));
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
        Path playbook =
                Files.writeString(
                        directory.resolve("play.yml"),
                        """
                        - hosts: localhost
                          gather_facts: false
                          vars:
                            ashlar_node_to_drain: {id: %d, adminState: ACTIVE}
                          tasks:
                            - import_role: {name: ashlar_node, tasks_from: drain}
                        """
                                .formatted(node));
        return Program.run(
                TIMEOUT,
                Map.of(
                        "PATH",
                        directory + ":" + System.getenv("PATH"),
                        "ANSIBLE_ROLES_PATH",
                        HOME.resolve("deploy/ansible/roles").toString(),
                        "ANSIBLE_HOME",
                        directory.resolve("ansible").toString(),
                        "LC_ALL",
                        "C.UTF-8"),
                List.of("ansible-playbook", playbook.toString()));
    }
}
