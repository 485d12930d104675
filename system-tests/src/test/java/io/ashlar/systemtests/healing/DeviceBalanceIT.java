package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.HardError;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Three nodes with three replicas gain disks, drain one, and get a lost one back. */
@Tag("faults")
final class DeviceBalanceIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(150);
    private static final int MIB = 1 << 20;

    /** More than a full device still accepts from a catch-up. */
    private static final int MISSED_MIB = 90;

    /** With 640 MiB, both disks of node 3 reach their headroom, and a rebuild may wait. */
    private static final String DISK_SIZE = "704MiB";

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    Path.of(System.getProperty("ashlar.target"), "device-balance"),
                    Integer.getInteger("ashlar.portOffset", 0) + 200,
                    List.of("--devices", "1", "--device-size", DISK_SIZE, "--heap", "512m"),
                    Map.of());
    private int bigMebibytes;

    @Test
    void disksAreAddedDrainedAndReturnedWithoutLoss() throws Exception {
        cluster.destroy();
        try (cluster) {
            cluster.start();
            try {
                int lun = cluster.volume("load", "64MiB");
                VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(3, 0));
                try (MultipathClient host = host("load", lun)) {
                    load.fill(host);
                    addDisksToAFullCluster();
                    load.start(host);
                    drainADisk();
                    load.stop(TIMEOUT);
                    drainADiskThatIsOutOfSync(() -> load.fill(host));
                    returnADisk();
                    load.verifyAll(host);
                    assertThat(host.log().violations()).isEmpty();
                }
                cluster.assertReplicasEqual();
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private void addDisksToAFullCluster() throws Exception {
        try (MultipathClient host = host("big", cluster.volume("big", "1GiB"))) {
            int written = 0;
            while (tryWrite(host, written)) {
                written++;
            }
            assertThat(written).isGreaterThan(128);
            assertThat(cluster.api(1).get("/v1/capacity").at("/pools/0/leftBytes").asLong())
                    .isZero();
            configureTwoDisks();
            for (int node : new int[] {1, 2}) {
                cluster.stopNode(node);
                cluster.startNode(node);
                awaitEvenFill(node);
            }
            // Node 3 cannot catch up on its full disk, so it is a member of few groups at first.
            cluster.stopNode(3);
            for (int end = written + MISSED_MIB; written < end; written++) {
                int mebibyte = written;
                Waiting.until("writes are accepted", TIMEOUT, () -> tryWrite(host, mebibyte));
            }
            cluster.startNode(3);
            for (int node = 1; node <= 3; node++) {
                awaitEvenFill(node);
            }
            assertThat(tryWrite(host, written++)).isTrue();
            bigMebibytes = written;
            int blocks = MIB / host.blockBytes();
            for (int i = 0; i < written; i++) {
                assertThat(host.read((long) i * blocks, blocks)).as("MiB %d", i).isEqualTo(data(i));
            }
        }
    }

    private void drainADisk() throws Exception {
        double catchUps = catchUps();
        String id = cluster.device(2, 0).path("id").asString();
        cluster.ashlar(1, "device", "drain", "2", id).orThrow();
        String last = cluster.device(2, 1).path("id").asString();
        assertThat(cluster.ashlar(1, "device", "drain", "2", last).exitCode()).isEqualTo(1);
        Waiting.until(
                "the drain is reported as blocked",
                TIMEOUT,
                () -> cluster.api(1).get("/v1/health").toString().contains("DRAIN_BLOCKED"));
        deleteTheBigVolume();
        Waiting.until(
                "the disk is drained",
                TIMEOUT,
                () -> cluster.device(2, 0).path("replicas").asInt() == 0);
        assertThat(cluster.ashlar(1, "node", "show", "2").orThrow().output()).contains("drained");
        Goal.atMost("catch-ups during a drain", catchUps() - catchUps, 0, "catch-ups");
        cluster.ashlar(1, "device", "uncordon", "2", id).orThrow();
        Waiting.until(
                "the disk gets replicas again",
                TIMEOUT,
                () -> cluster.device(2, 0).path("replicas").asInt() > 0);
    }

    private void deleteTheBigVolume() throws Exception {
        long full = usedBytes();
        cluster.ashlar(1, "volume", "delete", "big", "--now", "--yes").orThrow();
        long half = (long) bigMebibytes * MIB * DevCluster.NODES / 2;
        Waiting.until("half of its space is free", TIMEOUT, () -> usedBytes() < full - half);
    }

    private long usedBytes() throws Exception {
        return cluster.api(1).status().at("/space/usedBytes").asLong();
    }

    private void drainADiskThatIsOutOfSync(ThrowingCallable write) throws Exception {
        String id = cluster.device(2, 0).path("id").asString();
        cluster.stopNode(2);
        assertThatCode(write).doesNotThrowAnyException();
        cluster.ashlar(1, "device", "drain", "2", id).orThrow();
        cluster.startNode(2);
        Waiting.until(
                "the disk is drained",
                TIMEOUT,
                () -> cluster.device(2, 0).path("replicas").asInt(1) == 0);
        Waiting.until(
                "the node is in sync",
                TIMEOUT,
                () -> {
                    boolean isInSync = isInSync(2);
                    assertThat(cluster.device(2, 0).path("replicas").asInt(0))
                            .as("replicas on the drained disk")
                            .isZero();
                    return isInSync;
                });
        cluster.ashlar(1, "device", "uncordon", "2", id).orThrow();
    }

    private void returnADisk() throws Exception {
        Path disk = Path.of(cluster.device(1, 0).path("directory").asString());
        Path away = disk.resolveSibling("away");
        cluster.stopNode(1);
        Files.move(disk, away);
        cluster.startNode(1);
        Waiting.until("its replicas are rebuilt", TIMEOUT, () -> isInSync(1));
        cluster.stopNode(1);
        Files.delete(disk);
        Files.move(away, disk);
        cluster.startNode(1);
        Waiting.until(
                "no stale replica is left",
                TIMEOUT,
                () -> isInSync(1) && storedBlocks(1) == storedBlocks(3));
    }

    private void configureTwoDisks() throws Exception {
        Path file = cluster.directory().resolve("cluster.json");
        ObjectNode settings = (ObjectNode) JsonMapper.builder().build().readTree(file);
        Files.writeString(file, settings.put("devices", 2).toString());
    }

    private void awaitEvenFill(int node) throws Exception {
        Waiting.until(
                "the disks of node " + node + " are within 10 % of each other",
                TIMEOUT,
                () -> {
                    long first = cluster.device(node, 0).path("usedBytes").asLong();
                    long second = cluster.device(node, 1).path("usedBytes").asLong();
                    return isInSync(node)
                            && Math.min(first, second) > 0.9 * Math.max(first, second);
                });
    }

    /** Whether the node is a member of all groups, with devices that work. */
    private boolean isInSync(int node) throws Exception {
        int replicas = 0;
        for (JsonNode device : cluster.api(node).node(node).path("devices")) {
            boolean works = device.path("failure").asString("").isEmpty();
            replicas += works ? device.path("replicas").asInt(0) : 0;
        }
        return replicas == cluster.api(node).placementGroups().size() && cluster.isWhole();
    }

    private long storedBlocks(int node) throws Exception {
        return cluster.api(node).get("/v1/local/capacity").at("/blocks/1").asLong();
    }

    private double catchUps() throws Exception {
        double sum = 0;
        for (int node = 1; node <= 3; node++) {
            sum += cluster.api(node).metric("ashlar_groups_learners_total");
        }
        return sum;
    }

    private MultipathClient host(String name, int lun) throws Exception {
        return cluster.host(name, lun, MultipathOptions.DEFAULT, 1, 2, 3);
    }

    private static boolean tryWrite(MultipathClient host, int mebibyte) throws Exception {
        try {
            host.write((long) mebibyte * (MIB / host.blockBytes()), data(mebibyte));
            return true;
        } catch (HardError full) {
            assertThat(full).hasMessageContaining("sense 7h/27h/07h");
            return false;
        }
    }

    private static byte[] data(int seed) {
        byte[] bytes = new byte[MIB];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }
}
