package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose drain is done can be stopped and removed, also if they were voters. */
@Tag("cluster")
final class VotesIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    @Test
    void twoDrainedVotersOfSixNodesAreStoppedTogether() throws Exception {
        try (OpenCluster cluster = new OpenCluster(root, 6, 3)) {
            cluster.form();
            Program.Result refusal = cluster.machines.asRoot(3, "node", "ok-to-stop", "1", "2");
            assertThat(refusal.exitCode()).isEqualTo(1);
            assertThat(refusal.output()).contains("must not be stopped", "Raft needs 2");

            cluster.machines.json(3, "node", "drain", "1");
            cluster.machines.json(3, "node", "drain", "2");
            stopWhenDrained(cluster, 3, 1, 2);
            assertThat(cluster.voters(3)).hasSize(3).doesNotContain(1, 2);

            cluster.machines.start(1);
            cluster.machines.json(3, "node", "uncordon", "1");
            cluster.machines.json(3, "cluster", "set", "--voters", "5");
            cluster.await("five vote", () -> cluster.voters(3).equals(List.of(1, 3, 4, 5, 6)));
            cluster.machines.json(3, "cluster", "set", "--voters", "3");
            cluster.await("three vote", () -> cluster.voters(3).size() == 3);
            remove(cluster, 3, 2);
        }
    }

    @Test
    void theOnlyVoterOfTwoNodesIsReplaced() throws Exception {
        try (OpenCluster cluster = new OpenCluster(root, 2, 1)) {
            cluster.machines.start(1);
            cluster.await(
                    "a pool of one replica", () -> !cluster.api(1).placementGroups().isEmpty());
            cluster.machines.start(2);
            cluster.await("node 2 is up", () -> cluster.api(1).node(2).path("inTouch").asBoolean());
            cluster.machines.json(1, "node", "replace", "1", "2");
            stopWhenDrained(cluster, 2, 1);
            assertThat(cluster.voters(2)).containsExactly(2);
            remove(cluster, 2, 1);
        }
    }

    /** Kills the nodes as soon as no drain is open; then a new volume must accept writes. */
    private static void stopWhenDrained(OpenCluster cluster, int survivor, int... nodes)
            throws Exception {
        cluster.await(
                "the drains are done",
                () ->
                        cluster.api(survivor)
                                        .get("/v1/jobs")
                                        .valueStream()
                                        .filter(job -> job.path("kind").asString().equals("DRAIN"))
                                        .filter(job -> job.path("state").asString().equals("DONE"))
                                        .count()
                                == nodes.length);
        String ids =
                Arrays.stream(nodes).mapToObj(String::valueOf).collect(Collectors.joining(","));
        cluster.await(
                "the nodes may stop",
                () ->
                        cluster.api(survivor)
                                .get("/v1/ok-to-stop?nodes=" + ids)
                                .path("ok")
                                .asBoolean());
        for (int node : nodes) {
            cluster.machines.kill(node);
        }
        cluster.await("a leader", () -> cluster.api(survivor).get("/v1/settings").isObject());
        Path image = cluster.machines.file(survivor, "image");
        Path copy = cluster.machines.file(survivor, "copy");
        byte[] data = new byte[8 << 20];
        new Random(45).nextBytes(data);
        Files.write(image, data);
        cluster.machines.asRoot(survivor, "volume", "import", image.toString(), "after").orThrow();
        cluster.machines.asRoot(survivor, "snapshot", "create", "after", "now").orThrow();
        cluster.machines
                .asRoot(survivor, "volume", "export", "after@now", copy.toString())
                .orThrow();
        assertThat(copy).hasSameBinaryContentAs(image);
    }

    private static void remove(OpenCluster cluster, int asked, int node) throws Exception {
        cluster.await(
                "node " + node + " is removed",
                () ->
                        cluster.machines
                                        .asRoot(asked, "node", "remove", "" + node, "--yes")
                                        .exitCode()
                                == 0);
    }
}
