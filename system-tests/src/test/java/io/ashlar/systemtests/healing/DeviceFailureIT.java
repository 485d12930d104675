package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.FailingDisk;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A disk fails under a running node that has two. */
@Tag("faults")
@Tag("needs.gcc")
@Tag("needs.libc6-dev")
final class DeviceFailureIT {
    private static final int NODE = 2;
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));

    private static DevCluster cluster;
    private static FailingDisk disk;

    @BeforeAll
    static void start() throws Exception {
        disk = new FailingDisk(HOME, TARGET, "io-errors");
        cluster =
                new DevCluster(
                        HOME,
                        TARGET.resolve("two-devices"),
                        Integer.getInteger("ashlar.portOffset", 0) + 200,
                        List.of("--devices", "2", "--device-size", "768MiB", "--heap", "512m"),
                        disk.environment());
        cluster.destroy();
        cluster.start();
    }

    @AfterAll
    static void stop() throws Exception {
        disk.repair();
        cluster.destroy();
    }

    @Test
    void aDeviceWhoseFsyncFailsIsTakenOutAndItsDataIsReplicatedAgain() throws Exception {
        // Protects what a failed fsync leaves behind: nothing of it counts, and nobody waits for
        // it.
        try {
            failADevice();
        } catch (Exception | AssertionError e) {
            System.out.println(cluster.logTails());
            throw e;
        }
    }

    private static void failADevice() throws Exception {
        int lun = cluster.volume("disks", "256MiB");
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(9));
        String incarnation = incarnation();
        try (MultipathClient host = cluster.host("disks", lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            Thread.sleep(Duration.ofSeconds(2));
            JsonNode device = cluster.device(NODE, 0);
            String id = device.path("id").asString();
            disk.fail(device.path("directory").asString());
            long began = System.nanoTime();
            Waiting.until(
                    "the device is taken out",
                    Duration.ofSeconds(30),
                    () -> !cluster.device(NODE, 0).path("failure").asString("").isEmpty());
            System.out.printf(
                    "taken out after %.1f s: %s%n",
                    (System.nanoTime() - began) / 1e9,
                    cluster.device(NODE, 0).path("failure").asString());
            cluster.awaitHealthy();
            System.out.printf(
                    "all copies are there again after %.1f s%n", (System.nanoTime() - began) / 1e9);
            load.check();
            assertThat(incarnation()).as("the process that went on").isEqualTo(incarnation);

            disk.repair();
            cluster.ashlar(1, "device", "replace", Integer.toString(NODE), id).orThrow();
            JsonNode status = cluster.api(1).status();
            assertThat(status.path("warnings")).isEmpty();
            Thread.sleep(Duration.ofSeconds(2));
            System.out.println(load.stop(STOP_TIMEOUT));
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    private static String incarnation() throws Exception {
        return cluster.api(1).node(NODE).path("incarnation").asString();
    }
}
