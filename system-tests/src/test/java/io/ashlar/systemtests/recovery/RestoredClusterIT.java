package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Four servers, of which three have older disks than the fourth (docs/dev/protocol.md, "Restored
 * clusters").
 */
@Tag("recovery")
final class RestoredClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<Integer> OLDER = List.of(1, 2, 3);

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    Path.of(System.getProperty("ashlar.target"), "restored-cluster"),
                    Integer.getInteger("ashlar.portOffset", 0) + 320,
                    List.of(
                            "--nodes 4 --devices 1 --device-size 1GiB --event-loops 1 --heap 512m"
                                    .split(" ")),
                    Map.of());

    @AfterEach
    void destroy() throws Exception {
        cluster.keepLogs(Path.of(System.getProperty("ashlar.target"), "logs-restored-cluster"));
        cluster.destroy();
    }

    @Test
    void aVolumeOfSeveralPointsInTimeIsHeldUntilItIsReleased() throws Exception {
        cluster.destroy();
        cluster.start();
        int lun = cluster.volume("db", "256MiB");
        writeEachChunk(lun);
        restartAfter("cp -a --sparse=always data image");
        assertThat(run("recovery show")).contains("never been recovered");
        writeEachChunk(lun);

        restartAfter("rm -r data && mv image data");

        Waiting.until(
                "the volume is held",
                TIMEOUT,
                () -> health().contains("db is held, because servers were restored"));
        assertThat(run("recovery show")).contains("volume db is held", "images of different times");
        assertThatThrownBy(() -> writeEachChunk(lun)).isInstanceOf(IOException.class);
        Waiting.until("all replicas are in sync", TIMEOUT, cluster::isWhole);

        run("recovery release --all --assume-detached");
        run("recovery finish --yes");
        writeEachChunk(lun);
        assertThat(health()).doesNotContain("VOLUME_HELD", "RECOVERY_OPEN");
    }

    private void restartAfter(String script) throws Exception {
        Waiting.until("all replicas are in sync", TIMEOUT, cluster::isWhole);
        cluster.killAtOnce(1, 2, 3, 4);
        cluster.close();
        for (int node : OLDER) {
            String directory = cluster.directory().resolve("node" + node).toString();
            Program.run(TIMEOUT, Map.of(), List.of("env", "-C", directory, "sh", "-c", script))
                    .orThrow();
        }
        cluster.start();
    }

    /** Several times, since a log's last entry may be uncommitted. */
    private void writeEachChunk(int lun) throws Exception {
        try (MultipathClient host =
                cluster.host(
                        "db",
                        lun,
                        MultipathOptions.DEFAULT.withGiveUp(Duration.ofSeconds(15)),
                        1)) {
            for (int i = 0; i < 3 * 64; i++) {
                byte[] block = new byte[4096];
                Arrays.fill(block, (byte) (1 + i));
                host.write((long) (i % 64) * (4 << 20) / host.blockBytes(), block);
            }
        }
    }

    private String run(String command) throws Exception {
        return cluster.ashlar(1, command.split(" ")).orThrow().output();
    }

    private String health() throws Exception {
        return cluster.api(1).get("/v1/health").toString();
    }
}
