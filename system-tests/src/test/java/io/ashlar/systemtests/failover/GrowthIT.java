package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Under a verifying load, three nodes gain disks and become six in three failure domains. The pool
 * splits by itself, and a whole domain is lost. The disks end equally full.
 */
@Tag("cluster")
final class GrowthIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int NODES = 6;
    private static final int MIB = 1 << 20;
    private static final int BULK_MIB = 256;
    private static final MultipathOptions PATIENT = MultipathOptions.DEFAULT.withGiveUp(TIMEOUT);

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    Path.of(System.getProperty("ashlar.target"), "growth"),
                    Integer.getInteger("ashlar.portOffset", 0) + 300,
                    List.of("--devices", "1", "--device-size", "1GiB", "--heap", "512m"),
                    Map.of());

    private final VerifyingLoad load =
            new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 1).withRegionBytes(MIB));

    @Test
    void aClusterGrowsSplitsAndLosesADomainUnderLoad() throws Exception {
        cluster.destroy();
        try (cluster) {
            cluster.start();
            try {
                grow();
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.ashlar(2, "status").output());
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private void grow() throws Exception {
        int bulk = cluster.volume("bulk", BULK_MIB + "MiB", "--chunk-size", "1048576");
        try (MultipathClient host = cluster.host("bulk", bulk, PATIENT, 1, 2, 3)) {
            for (int i = 0; i < BULK_MIB; i++) {
                host.write((long) i * MIB / host.blockBytes(), data(i));
            }
        }
        int lun = cluster.volume("load", "16MiB", "--chunk-size", "65536");
        try (MultipathClient host = cluster.host("load", lun, PATIENT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            cluster.ashlar(1, "cluster", "set", "--rebalance", "false").orThrow();
            addDisks();
            for (int i = 0; i < 18; i++) {
                cluster.api(1)
                        .change(
                                "POST",
                                "/v1/volumes",
                                "{\"name\": \"idle%d\", \"size\": \"1MiB\"}".formatted(i));
            }
            addNodes();
            load.takeLongestPause();
            cluster.ashlar(1, "cluster", "set", "--rebalance", "true").orThrow();
            await("the pool is split", () -> cluster.api(1).placementGroups().size() == 128);
            await("the nodes are even", () -> Placement.isEven(cluster, 1, 2, 3, 4, 5, 6));
            System.out.println(
                    "longest pause while it splits and rebalances: " + load.takeLongestPause());

            await("every node owns volumes", () -> owners().size() == NODES);
            loseADomain();
            await(
                    "the disks are within 10 %",
                    () -> cluster.isWhole() && fills().getMin() > 0.9 * fills().getMax());
            System.out.println("fill of the disks: " + fills());
            System.out.println(load.stop(TIMEOUT));
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        try (MultipathClient host = cluster.host("bulk", bulk, PATIENT, 4, 5, 6)) {
            int blocks = MIB / host.blockBytes();
            for (int i = 0; i < BULK_MIB; i++) {
                assertThat(host.read((long) i * blocks, blocks)).as("MiB %d", i).isEqualTo(data(i));
            }
        }
        cluster.assertReplicasEqual();
    }

    private static byte[] data(int mebibyte) {
        byte[] bytes = new byte[MIB];
        new SplittableRandom(mebibyte).nextBytes(bytes);
        return bytes;
    }

    private void addDisks() throws Exception {
        Path file = cluster.directory().resolve("cluster.json");
        ObjectNode settings = (ObjectNode) JsonMapper.shared().readTree(file);
        Files.writeString(file, settings.put("devices", 2).toString());
        for (int node = 1; node <= DevCluster.NODES; node++) {
            cluster.stopNode(node);
            cluster.startNode(node);
            cluster.awaitHealthy();
        }
    }

    private void addNodes() throws Exception {
        for (int node = DevCluster.NODES + 1; node <= NODES; node++) {
            cluster.addNode();
            String domain = "host-" + (node - DevCluster.NODES);
            cluster.ashlar(1, "node", "set", Integer.toString(node), "--failure-domain", domain)
                    .orThrow();
        }
    }

    private void loseADomain() throws Exception {
        cluster.killAtOnce(1, 4);
        await(
                "no group is healthy",
                () -> cluster.api(2).status().at("/placementGroups/healthy").asInt() == 0);
        long operations = load.operations();
        await("the load continues", () -> load.operations() > operations + 500);
        cluster.startNode(1);
        cluster.startNode(4);
        cluster.awaitHealthy();
    }

    private Set<Integer> owners() throws Exception {
        Set<Integer> owners = new TreeSet<>();
        cluster.api(1).volumes().forEach(volume -> owners.add(volume.path("owner").asInt()));
        return owners;
    }

    private DoubleSummaryStatistics fills() throws Exception {
        var fills = new DoubleSummaryStatistics();
        for (int node = 1; node <= NODES; node++) {
            for (int index = 0; index < 2; index++) {
                JsonNode device = cluster.device(node, index);
                fills.accept(
                        device.path("usedBytes").asDouble() / device.path("sizeBytes").asDouble());
            }
        }
        return fills;
    }

    private void await(String what, Waiting.Condition condition) throws Exception {
        Waiting.until(what, TIMEOUT, () -> load.hasFailed() || condition.holds());
        load.check();
    }
}
