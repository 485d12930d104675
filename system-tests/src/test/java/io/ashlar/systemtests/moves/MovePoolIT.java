package io.ashlar.systemtests.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Volumes move from pool to pool with their snapshots, while hosts write (ADR 18). */
@ExtendWith(WithCluster.class)
@Tag("cluster")
final class MovePoolIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String VOLUME = "travels";
    private static final String OTHER_POOL = "elsewhere";

    @TempDir private Path files;

    @Test
    void aVolumeGoesToAnotherPoolAndBackThoughItsOwnerDies(DevCluster cluster) throws Exception {
        // Protects whoever puts a busy volume on other copies: all of it comes along, or stays.
        cluster.ashlar(1, "pool", "create", OTHER_POOL, "--groups", "8", "--compression", "lz4")
                .orThrow();
        int lun = cluster.volume(VOLUME, "64MiB");
        VerifyingLoad load =
                new VerifyingLoad(
                        LoadPlan.DEFAULT.withSeed(83).withWorkers(3, 2).withRegionBytes(6 << 20));
        try (MultipathClient host = cluster.host(VOLUME, lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            take(cluster, "filled");
            load.start(host);
            Thread.sleep(Duration.ofSeconds(1));
            take(cluster, "busy");
            Map<String, String> before = checksums(cluster);

            load.takeLongestPause();
            move(cluster, OTHER_POOL);
            awaitArrival(cluster, 1, OTHER_POOL, load);
            tellPause("to another pool", load);

            int owner = cluster.owner(1, VOLUME);
            int witness = owner % DevCluster.NODES + 1;
            move(cluster, "default");
            cluster.killAtOnce(owner);
            awaitCopyWithoutSwitch(cluster, witness);
            cluster.startNode(owner);
            awaitArrival(cluster, witness, "default", load);
            tellPause("back, while its owner was killed", load);
            System.out.println(load.stop(TIMEOUT));
            cluster.awaitHealthy();

            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
            assertThat(checksums(cluster)).isEqualTo(before);
        }
        awaitEmpty(cluster, OTHER_POOL);
        cluster.assertReplicasEqual();
        cluster.ashlar(1, "pool", "delete", OTHER_POOL, "--yes").orThrow();
        cluster.awaitHealthy();
        for (String snapshot : new String[] {"filled", "busy"}) {
            String path = "/v1/volumes/" + VOLUME + "/snapshots/" + snapshot;
            cluster.api(1).change("DELETE", path, "");
        }
    }

    /** By no command: most of the time would go into starting them. */
    private static void take(DevCluster cluster, String name) throws Exception {
        String request = "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(VOLUME, name);
        cluster.api(1).change("POST", "/v1/snapshots", request);
    }

    private static void move(DevCluster cluster, String pool) throws Exception {
        String request =
                "{\"kind\": \"MOVE_POOL\", \"volume\": \"%s\", \"pool\": \"%s\"}"
                        .formatted(VOLUME, pool);
        cluster.api(1).change("POST", "/v1/jobs", request);
    }

    private static void awaitArrival(
            DevCluster cluster, int askedNode, String pool, VerifyingLoad load) throws Exception {
        Waiting.until(
                VOLUME + " lies in pool " + pool,
                TIMEOUT,
                () -> cluster.api(askedNode).volume(VOLUME).path("pool").asString().equals(pool),
                () -> cluster.api(askedNode).get("/v1/jobs").toString());
        load.check();
    }

    /** The other nodes finish the copy, but the volume stays while its new pool lacks replicas. */
    private static void awaitCopyWithoutSwitch(DevCluster cluster, int askedNode) throws Exception {
        Waiting.until(
                "the move has copied everything, and waits for the replicas",
                TIMEOUT,
                () ->
                        cluster.api(askedNode)
                                .get("/v1/jobs")
                                .valueStream()
                                .anyMatch(MovePoolIT::waitsOnlyForReplicas));
        assertThat(cluster.api(askedNode).volume(VOLUME).path("pool").asString())
                .isEqualTo(OTHER_POOL);
    }

    private static boolean waitsOnlyForReplicas(JsonNode job) {
        return job.path("note").asString("").contains("have all their replicas")
                && job.path("done").asInt() > 0
                && job.path("done").equals(job.path("total"));
    }

    private static void tellPause(String move, VerifyingLoad load) {
        System.out.printf(
                "%s: hosts' longest pause %d ms%n", move, load.takeLongestPause().toMillis());
    }

    /** Of what each snapshot shows. */
    private Map<String, String> checksums(DevCluster cluster) throws Exception {
        Map<String, String> sums = new LinkedHashMap<>();
        for (String snapshot : new String[] {"filled", "busy"}) {
            Path file = files.resolve("contents");
            cluster.ashlar(1, "volume", "export", VOLUME + "@" + snapshot, file.toString())
                    .orThrow();
            byte[] sum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
            sums.put(snapshot, HexFormat.of().formatHex(sum));
            Files.delete(file);
        }
        return sums;
    }

    /** What was left behind is trimmed by and by. */
    private static void awaitEmpty(DevCluster cluster, String pool) throws Exception {
        int id = cluster.api(1).get("/v1/pools/" + pool).path("id").asInt();
        Waiting.until(
                "nothing is left in pool " + pool,
                TIMEOUT,
                () -> {
                    for (JsonNode group : cluster.api(1).placementGroups()) {
                        String name = group.path("id").asString();
                        int leader = group.path("primary").asInt();
                        if (name.startsWith(id + ".")
                                && !cluster.api(leader).digests(name).isEmpty()) {
                            return false;
                        }
                    }
                    return true;
                });
    }
}
