package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A node with four empty disks is rebuilt. */
@Tag("faults")
final class RebuildIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int MIB = 1 << 20;
    private static final int DATA_MIB = 512;
    private static final int DISKS = 4;
    private static final String DEFAULT_RATES =
            "{\"copyBytesPerSecondMin\": 2097152, \"copyBytesPerSecondMax\": 4294967296}";

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    Path.of(System.getProperty("ashlar.target"), "rebuild"),
                    Integer.getInteger("ashlar.portOffset", 0) + 200,
                    List.of("--devices", Integer.toString(DISKS)),
                    Map.of());
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void allDisksTakePartAndStatusShowsTheTimeLeft() throws Exception {
        cluster.destroy();
        try (cluster) {
            cluster.start();
            int lun = cluster.volume("data", DATA_MIB + "MiB");
            try (MultipathClient host = cluster.host("a", lun, MultipathOptions.DEFAULT, 1, 2)) {
                for (int i = 0; i < DATA_MIB; i++) {
                    write(host, i);
                }
            }
            showTheTimeLeft();
            for (int disk = 0; disk < DISKS; disk++) {
                assertThat(cluster.device(3, disk).path("replicas").asInt()).isBetween(12, 20);
            }
            keepTheScrubHistory();
            cluster.assertReplicasEqual();
        }
        cluster.destroy();
    }

    /** At a fixed rate, so that the estimate can be checked. */
    private void showTheTimeLeft() throws Exception {
        copyRates("64KiB", "1MiB");
        wipe();
        Waiting.until(
                "status has the time left",
                TIMEOUT,
                () -> {
                    JsonNode copying = cluster.api(1).status().path("copying");
                    return copying.path("secondsLeft").asLong(0) > DATA_MIB / 4
                            && copying.path("bytesLeft").asLong() > DATA_MIB / 2 * MIB
                            && copying.path("bytesLeft").asLong() < DATA_MIB * 1.1 * MIB;
                });
        String text = cluster.ashlar(1, "status").orThrow().output();
        System.out.println(text);
        assertThat(text).containsPattern("copying +\\d+ replicas, .*/s, about .* left");
        cluster.api(1).change("PATCH", "/v1/settings", DEFAULT_RATES);
        Waiting.until(
                "nothing is left to copy",
                TIMEOUT,
                () -> cluster.isWhole() && !cluster.api(1).status().path("copying").isObject());
    }

    private void keepTheScrubHistory() throws Exception {
        cluster.awaitHealthy();
        // A pass is not recorded if its primary changes before the next report.
        Waiting.until(
                "node 3 has its share of primaries",
                TIMEOUT,
                () -> cluster.api(1).node(3).path("primaries").asInt() >= 64 / 3);
        long began = System.nanoTime();
        cluster.scrub();
        double scrubSeconds = (System.nanoTime() - began) / 1e9;
        Waiting.until(
                "the passes are recorded",
                TIMEOUT,
                () -> {
                    double oldest = cluster.api(1).metric("ashlar_scrub_oldest_seconds");
                    // Five seconds leave time for the other nodes' reports.
                    return oldest > scrubSeconds + 5 && oldest <= (System.nanoTime() - began) / 1e9;
                });
        cluster.killAtOnce(1, 2, 3);
        cluster.start();
        Waiting.until("the passes are known again", TIMEOUT, () -> deepScrubbed() == 64);
    }

    private int deepScrubbed() throws Exception {
        int groups = 0;
        for (JsonNode node : cluster.api(1).scrub().path("nodes")) {
            groups += node.path("deepDone").asInt();
        }
        return groups;
    }

    private void copyRates(String min, String max) throws Exception {
        cluster.ashlar(1, "cluster", "set", "--copy-rate-min", min, "--copy-rate-max", max)
                .orThrow();
    }

    private void wipe() throws Exception {
        cluster.stopNode(3);
        cluster.wipeNode(3);
        cluster.startNode(3);
    }

    private void write(MultipathClient host, int mebibyte) throws Exception {
        byte[] bytes = new byte[MIB];
        random.nextBytes(bytes);
        host.write((long) mebibyte * (MIB / host.blockBytes()), bytes);
    }
}
