package io.ashlar.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drains of a node's three disks under a verifying load, while one of the disks hangs. */
@Tag("needs.root")
@Tag("faults")
final class HungDiskDrainIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "hung-drain").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int NODE = 2;
    private static final int FIRST = 0;
    private static final int HANGING = 1;
    private static final int LAST = 2;

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    DIRECTORY.resolve("cluster"),
                    Integer.getInteger("ashlar.portOffset", 0) + 300,
                    List.of("--devices", "3", "--device-size", "2GiB", "--heap", "512m"),
                    Map.of());

    @Test
    void aDrainBesideAHungDiskEndsOrIsReportedAsBlocked() throws Exception {
        cluster.destroy();
        Path mountPoint = cluster.directory().resolve("node" + NODE).resolve("data2");
        try (CuttableDisk disk = new CuttableDisk(DIRECTORY, mountPoint, 4L << 30, "discard")) {
            disk.start();
            try (cluster) {
                cluster.start();
                try {
                    drainUnderLoad(disk);
                } catch (Exception | AssertionError failure) {
                    System.out.println(cluster.logTails());
                    throw failure;
                } finally {
                    disk.setHung(false);
                }
            }
        }
        cluster.destroy();
    }

    private void drainUnderLoad(CuttableDisk disk) throws Exception {
        int lun = cluster.volume("load", "1GiB");
        VerifyingLoad load =
                new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 0).withRegionBytes(512 << 20));
        try (MultipathClient host = cluster.host("load", lun, MultipathOptions.DEFAULT, 1, 3)) {
            load.fill(host);
            splitThePool();
            load.start(host);
            hangTheSourceOfADrain(disk);
            hangTheOnlyDestination(disk);
            load.stop(TIMEOUT);
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        cluster.assertReplicasEqual();
    }

    /** After a split, replicas are deleted chunk by chunk, which a hung disk never completes. */
    private void splitThePool() throws Exception {
        int groups = 2 * cluster.api(1).placementGroups().size();
        cluster.ashlar(1, "pool", "set", "default", "--groups", Integer.toString(groups)).orThrow();
        await(
                "the pool is split",
                () -> cluster.api(1).placementGroups().size() == groups && cluster.isWhole());
    }

    private void hangTheSourceOfADrain(CuttableDisk disk) throws Exception {
        int before = replicas(HANGING);
        change("drain", HANGING);
        await("two replicas have moved", () -> replicas(HANGING) < before - 1);
        disk.setHung(true);
        await("the hang is reported", () -> health().contains("DEVICE_HUNG"));
        change("drain", FIRST);
        // The few replicas that came from the hung disk cannot move before it has deleted them.
        await(
                "the working disk is drained as far as possible",
                () ->
                        replicas(FIRST) == 0
                                || (replicas(FIRST) < before / 4
                                        && health().contains("DRAIN_BLOCKED")));
        disk.setHung(false);
        awaitDrained(HANGING);
        awaitDrained(FIRST);
    }

    private void hangTheOnlyDestination(CuttableDisk disk) throws Exception {
        disk.setHung(true);
        change("uncordon", HANGING);
        change("drain", LAST);
        await("the drain is blocked", () -> health().contains("DRAIN_BLOCKED"));
        assertThat(replicas(HANGING)).isZero();
        change("uncordon", FIRST);
        await("the drain continues", () -> replicas(FIRST) > 0);
        disk.setHung(false);
        awaitDrained(LAST);
    }

    private void awaitDrained(int device) throws Exception {
        await(
                "disk " + device + " is drained",
                () ->
                        replicas(device) == 0
                                && cluster.isWhole()
                                && !health().contains("DRAIN_BLOCKED"));
    }

    private void await(String what, Waiting.Condition condition) throws InterruptedException {
        Waiting.until(what, TIMEOUT, condition, this::describe);
    }

    private String describe() throws Exception {
        return "replicas %s; %s"
                .formatted(List.of(replicas(FIRST), replicas(HANGING), replicas(LAST)), health());
    }

    private void change(String verb, int device) throws Exception {
        String id = cluster.device(NODE, device).path("id").asString();
        cluster.ashlar(1, "device", verb, Integer.toString(NODE), id).orThrow();
    }

    private int replicas(int device) throws Exception {
        return cluster.device(NODE, device).path("replicas").asInt();
    }

    private String health() throws Exception {
        return cluster.api(1).get("/v1/health").toString();
    }
}
