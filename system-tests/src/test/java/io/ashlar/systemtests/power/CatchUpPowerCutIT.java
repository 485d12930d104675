package io.ashlar.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/** The rack loses its power while a node catches up on more than the log holds. */
@Tag("faults")
@Tag("needs.root")
@Isolated // its disks are served in user space, and stall without CPU time
final class CatchUpPowerCutIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "catch-up", "cluster")
                    .toAbsolutePath()
                    .normalize();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long DISK_BYTES = 12L << 30;
    private static final int MIB = 1 << 20;
    private static final int VOLUME_BYTES = 256 * MIB;
    private static final int CHUNK_BYTES = 4 * MIB;

    /** Only every 64th chunk is used, so that all are in one group however the pool is split. */
    private static final int SPREAD = 64;

    /** All its volumes start in the same group, since it begins with one. */
    private static final String POOL = "one-group";

    /** 4,096 writes, twice as many as the log holds, which change a quarter of every chunk. */
    private static final int STRIDE_BYTES = 64 << 10;

    private static final int WRITE_BYTES = STRIDE_BYTES / 4;
    private static final long MISSED_BYTES = VOLUME_BYTES / 4;

    private final long seed = Long.getLong("ashlar.seed", ThreadLocalRandom.current().nextLong());
    private final SplittableRandom random = new SplittableRandom(seed);

    @Test
    void theCatchUpResumesAndADeepScrubFindsEqualReplicas() throws Exception {
        System.out.println("a power cut with -Dashlar.seed=" + seed);
        try (Rack rack = new Rack(DIRECTORY, DISK_BYTES, "discard")) {
            rack.start();
            DevCluster cluster =
                    new DevCluster(
                            Path.of(System.getProperty("ashlar.home")),
                            DIRECTORY,
                            rack.site(),
                            Integer.getInteger("ashlar.portOffset", 0) + 300,
                            List.of("--devices", "1", "--event-loops", "2"),
                            Map.of());
            try (cluster) {
                cluster.start();
                cutDuringCatchUp(cluster, rack);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
    }

    private void cutDuringCatchUp(DevCluster cluster, Rack rack) throws Exception {
        cluster.api(1)
                .change(
                        "POST",
                        "/v1/pools",
                        "{\"name\": \"%s\", \"placementGroups\": 1}".formatted(POOL));
        VolumeInUse busy = new VolumeInUse(cluster, "busy", random.nextLong(), "--pool", POOL);
        int lun =
                cluster.volume(
                        "missed", Long.toString((long) VOLUME_BYTES * SPREAD), "--pool", POOL);
        write(cluster, lun, MIB, MIB);
        cluster.stopNode(3);
        write(cluster, lun, STRIDE_BYTES, WRITE_BYTES);
        cluster.ashlar(1, "cluster", "set", "--copy-rate-min", "1MiB", "--copy-rate-max", "2MiB")
                .orThrow();
        cluster.startNode(3);

        Waiting.until(
                "half is copied", TIMEOUT, () -> cluster.copiedBytes(1, 2) > MISSED_BYTES / 2.0);
        checkStatus(cluster);
        busy.start();
        busy.flush();
        Thread.sleep(500 + random.nextInt(1_000));
        assertThat(cluster.isWhole()).as("caught up before the cut").isFalse();
        busy.expectPowerCut();
        System.out.println("cut: " + rack.cut(random));
        busy.awaitEnd();

        rack.start();
        cluster.start();
        cluster.awaitHealthy();
        assertThat(cluster.copiedBytes(1, 2, 3))
                .as("bytes copied after the cut")
                .isBetween(1.0, 0.75 * MISSED_BYTES);
        busy.verify(VerifyingLoad::verifyAll);
        assertThat(cluster.scrub().path("nodes"))
                .hasSize(3)
                .allSatisfy(node -> {
                    assertThat(node.path("inconsistent").asLong()).isZero();
                    assertThat(node.path("damaged").asLong()).isZero();
                });
        cluster.assertReplicasEqual();
    }

    private static void checkStatus(DevCluster cluster) throws Exception {
        JsonNode copying = cluster.api(1).status().path("copying");
        assertThat(copying.path("bytesLeft").asLong())
                .as("%s", copying)
                .isBetween(MISSED_BYTES / 8, 3 * MISSED_BYTES / 4);
        assertThat(copying.path("secondsLeft").asLong()).isPositive();
        assertThat(copying.at("/methods/0/method").asString()).isEqualTo("record");
        assertThat(
                        cluster.api(1).metric("ashlar_catchup_left_bytes")
                                + cluster.api(2).metric("ashlar_catchup_left_bytes"))
                .isPositive();
        String text = cluster.ashlar(1, "status").orThrow().output();
        System.out.println(text);
        assertThat(text).contains("1 record: only the missed blocks");
    }

    private void write(DevCluster cluster, int lun, int stride, int length) throws Exception {
        try (MultipathClient host = cluster.host("missed", lun, MultipathOptions.DEFAULT, 1, 2)) {
            for (int position = 0; position < VOLUME_BYTES; position += stride) {
                byte[] data = new byte[length];
                random.nextBytes(data);
                long chunk = position / CHUNK_BYTES * (long) SPREAD;
                host.write(
                        (chunk * CHUNK_BYTES + position % CHUNK_BYTES) / host.blockBytes(), data);
            }
        }
    }
}
