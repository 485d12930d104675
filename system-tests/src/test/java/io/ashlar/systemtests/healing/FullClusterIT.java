package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.multipath.HardError;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * File systems that are really full, of which every node has one: what RocksDB needs to make room
 * has to come out of the same last bytes.
 */
@Tag("faults")
@Tag("needs.root")
@Isolated // beside a loaded cluster, its nodes take more than two minutes to restart
final class FullClusterIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 3;

    /** Of each node, in memory; 256 MiB of it are the device's reserve. */
    private static final String SIZE = "size=1100m";

    private static final int MIB_MAX = 700;
    private static final int AGAIN_MIB = 64;

    @Test
    void aFullClusterSurvivesARestartAndGivesRoomBack() throws Exception {
        // Protects all copies at once: they fill up together, and are emptied together.
        Path home = Path.of(System.getProperty("ashlar.home"));
        Path directory =
                Path.of(System.getProperty("ashlar.target"), "full-cluster").toAbsolutePath();
        // A node's small file system has space for the reserve of one device.
        DevCluster cluster =
                new DevCluster(
                        home,
                        directory,
                        Integer.getInteger("ashlar.portOffset", 0) + 200,
                        List.of("--devices", "1"),
                        Map.of());
        unmount(directory);
        cluster.destroy();
        for (int node = 1; node <= NODES; node++) {
            Path mount = Files.createDirectories(directory.resolve("node" + node));
            Program.run(TIMEOUT, "mount", "-t", "tmpfs", "-o", SIZE, "tmpfs", mount.toString())
                    .orThrow();
        }
        try (cluster) {
            cluster.start();
            try {
                fillAndEmpty(cluster);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        unmount(directory);
        cluster.destroy();
    }

    private static void unmount(Path directory) throws Exception {
        for (int node = 1; node <= NODES; node++) {
            Path mount = directory.resolve("node" + node);
            if (Program.run(TIMEOUT, "mountpoint", "-q", mount.toString()).exitCode() == 0) {
                Program.run(TIMEOUT, "umount", mount.toString()).orThrow();
            }
        }
    }

    private static void fillAndEmpty(DevCluster cluster) throws Exception {
        int keptLun = cluster.volume("kept", "1GiB");
        int goneLun = cluster.volume("gone", "1GiB");
        int written = 0;
        try (MultipathClient kept = cluster.host("kept", keptLun, MultipathOptions.DEFAULT, 1, 2);
                MultipathClient gone =
                        cluster.host("gone", goneLun, MultipathOptions.DEFAULT, 1, 2)) {
            int blocks = (1 << 20) / kept.blockBytes();
            HardError refusal = null;
            while (refusal == null && written < MIB_MAX) {
                try {
                    // In turn, so that each file on the disks has something of both.
                    kept.write((long) written * blocks, contents(written));
                    gone.write((long) written * blocks, contents(-written));
                    written++;
                } catch (HardError e) {
                    refusal = e;
                }
            }
            assertThat(refusal).as("a refusal after %d MiB of both", written).isNotNull();
        }
        System.out.printf("refused after %d MiB of each of two volumes%n", written);
        cluster.killAtOnce(1, 2, 3);
        cluster.start();
        cluster.ashlar(1, "volume", "delete", "gone", "--now", "--yes").orThrow();
        int again = cluster.volume("again", "64MiB");
        try (MultipathClient host = cluster.host("a", again, MultipathOptions.DEFAULT, 1, 2);
                MultipathClient kept = cluster.host("b", keptLun, MultipathOptions.DEFAULT, 1, 2)) {
            int blocks = (1 << 20) / host.blockBytes();
            long began = System.nanoTime();
            for (int i = 0; i < AGAIN_MIB; i++) {
                long block = (long) i * blocks;
                byte[] data = contents(MIB_MAX + i);
                Waiting.until("there is room again", TIMEOUT, () -> isWritten(host, block, data));
            }
            System.out.printf(
                    "%d MiB written again after %.1f s%n",
                    AGAIN_MIB, (System.nanoTime() - began) / 1e9);
            for (int i = 0; i < written; i++) {
                assertThat(kept.read((long) i * blocks, blocks))
                        .as("MiB %d", i)
                        .isEqualTo(contents(i));
            }
        }
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    private static boolean isWritten(MultipathClient host, long block, byte[] data)
            throws Exception {
        try {
            host.write(block, data);
            return true;
        } catch (HardError full) {
            return false;
        }
    }

    private static byte[] contents(int seed) {
        byte[] bytes = new byte[1 << 20];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }
}
