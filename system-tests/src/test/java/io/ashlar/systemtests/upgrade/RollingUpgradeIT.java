package io.ashlar.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a cluster of the previous release node by node, downgrades it, upgrades it again and
 * finalizes, under a verifying load, with encoded data and backups. Each node misses more writes
 * than a log holds.
 */
@Tag("upgrade")
final class RollingUpgradeIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "rolling-upgrade");
    private static final int BLOCK_BYTES = 4096;

    /** All are in one chunk, and so in one group. */
    private static final int BLOCKS = 256;

    private static final int MISSED_WRITES = 2_200;

    private final SplittableRandom random = new SplittableRandom(5);
    private final byte[] missed = new byte[BLOCKS * BLOCK_BYTES];

    private static DevCluster clusterOf(Path build) {
        return new DevCluster(
                build,
                DIRECTORY,
                Integer.getInteger("ashlar.portOffset", 0) + 380,
                List.of("--devices", "1", "--event-loops", "2"),
                Map.of());
    }

    @Test
    void hostsSeeNoErrorAndNoWrongData() throws Exception {
        DevCluster released = clusterOf(Release.program(ReleasedVersion.newest()));
        DevCluster current = clusterOf(Path.of(System.getProperty("ashlar.home")));
        released.destroy();
        try (current) {
            try {
                released.start();
                upgrade(released, current);
            } catch (Exception | AssertionError failure) {
                System.out.println(current.logTails());
                throw failure;
            }
        }
    }

    private void upgrade(DevCluster released, DevCluster current) throws Exception {
        int loadLun = released.volume("load", "256MiB");
        int missedLun = released.volume("missed", "16MiB");
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT);
        try (MultipathClient loaded = attach(released, "load", loadLun);
                MultipathClient writer = attach(released, "missed", missedLun)) {
            load.fill(loaded);
            String backups = Files.createDirectory(DIRECTORY.resolve("backups")).toString();
            run(released, "pool set default --code 2+1 --cold-after 2s --force");
            run(
                    released,
                    "backup repository add nas %s --key-file %s.key".formatted(backups, backups));
            run(released, "backup policy set nightly missed --repository nas --at 03:00 --wait");
            load.start(loaded);
            for (DevCluster build : List.of(current, released, current)) {
                for (int node = 1; node <= DevCluster.NODES; node++) {
                    restart(node, build, writer);
                }
                run(build, "backup run nightly --wait");
                assertThat(format(build)).isEqualTo(FormatVersion.PREVIOUS.number());
            }
            run(current, "upgrade finalize");
            assertThat(format(current)).isEqualTo(FormatVersion.NEWEST.number());
            restart(1, current, writer);
            run(current, "backup verify nightly --wait");
            load.stop(Duration.ofMinutes(1));
            load.verifyAll(loaded);
            assertThat(writer.read(0, missed.length / writer.blockBytes())).isEqualTo(missed);
        }
        assertThat(current.scrub().path("nodes"))
                .hasSize(DevCluster.NODES)
                .allSatisfy(node -> assertThat(node.path("inconsistent").asLong()).isZero());
        current.assertReplicasEqual();
    }

    private static void run(DevCluster cluster, String command) throws Exception {
        cluster.ashlar(1, command.split(" ")).orThrow();
    }

    private static int format(DevCluster cluster) throws Exception {
        return cluster.api(1).get("/v1/upgrade").at("/formats/version").asInt();
    }

    private static MultipathClient attach(DevCluster cluster, String volume, int lun)
            throws Exception {
        return cluster.host(volume, lun, MultipathOptions.DEFAULT, 1, 2, 3);
    }

    private void restart(int node, DevCluster build, MultipathClient writer) throws Exception {
        build.stopNode(node);
        for (int i = 0; i < MISSED_WRITES; i++) {
            byte[] data = new byte[BLOCK_BYTES];
            random.nextBytes(data);
            int offset = i % BLOCKS * BLOCK_BYTES;
            System.arraycopy(data, 0, missed, offset, BLOCK_BYTES);
            writer.write(offset / writer.blockBytes(), data);
        }
        build.start();
    }
}
