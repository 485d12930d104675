package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.HardError;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Another file fills the file system that holds a node's device and its metadata, on all nodes. */
@Tag("faults")
@Tag("needs.root")
final class DiskFilledByOthersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SOFT_THRESHOLD_REACHED = 0x3807;
    private static final int KEPT_MIB = 16;

    private final List<Path> mounts = new ArrayList<>();

    @Test
    void readsDeletionsAndRestartsGoOnAndWritesResume() throws Exception {
        Path home = Path.of(System.getProperty("ashlar.home"));
        Path directory =
                Path.of(System.getProperty("ashlar.target"), "filled-disks").toAbsolutePath();
        // A node's small file system has space for the reserve of one device.
        DevCluster cluster =
                new DevCluster(
                        home,
                        directory,
                        Integer.getInteger("ashlar.portOffset", 0) + 200,
                        List.of("--devices", "1"),
                        Map.of());
        cluster.destroy();
        try (cluster) {
            for (int node = 1; node <= 3; node++) {
                Path mount = Files.createDirectories(directory.resolve("node" + node));
                Program.run(TIMEOUT, "mount", "-t", "tmpfs", "-o", "size=900m", "tmpfs", "" + mount)
                        .orThrow();
                mounts.add(mount);
            }
            cluster.start();
            try {
                crossTheThreshold(cluster);
                fillAndFree(cluster);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        } finally {
            for (Path mount : mounts) {
                Program.run(TIMEOUT, "umount", "--lazy", mount.toString()).orThrow();
            }
        }
        cluster.destroy();
    }

    /** The hosts of all nodes are warned once, when the device of one is nearly full. */
    private void crossTheThreshold(DevCluster cluster) throws Exception {
        ScsiCommand probe = ScsiCommand.testUnitReady(cluster.volume("thin", "64MiB"));
        Path filler = mounts.getLast().resolve("filler");
        try (var session =
                IscsiSession.login(SessionOptions.of(cluster.portal(1), cluster.targetName()))) {
            Waiting.until(
                    "the unit is ready", TIMEOUT, () -> session.execute(probe, TIMEOUT).isGood());
            FileStore store = Files.getFileStore(mounts.getLast());
            long bytes = store.getUsableSpace() - store.getTotalSpace() / 10;
            Program.run(TIMEOUT, "fallocate", "-l", Long.toString(bytes), filler.toString())
                    .orThrow();
            Waiting.until(
                    "the soft threshold is reported",
                    TIMEOUT,
                    () -> {
                        ScsiResult result = session.execute(probe, TIMEOUT);
                        return result.senseKey() == ScsiResult.UNIT_ATTENTION
                                && result.asc() == SOFT_THRESHOLD_REACHED;
                    });
            for (int i = 0; i < 10; i++) {
                Thread.sleep(500);
                assertThat(session.execute(probe, TIMEOUT).asc())
                        .isNotEqualTo(SOFT_THRESHOLD_REACHED);
            }
        }
        Files.delete(filler);
        Waiting.until(
                "no device is nearly full",
                TIMEOUT,
                () -> !cluster.device(3, 0).path("nearlyFull").asBoolean(false));
        cluster.awaitHealthy();
    }

    private void fillAndFree(DevCluster cluster) throws Exception {
        int keptLun = cluster.volume("kept", "64MiB");
        int goneLun = cluster.volume("gone", "64MiB");
        try (MultipathClient kept = cluster.host("kept", keptLun, MultipathOptions.DEFAULT, 1, 2);
                MultipathClient gone =
                        cluster.host("gone", goneLun, MultipathOptions.DEFAULT, 1, 2)) {
            // Node 3 was also full, and notices the free space only at its next measurement.
            Waiting.until("writes resume", TIMEOUT, () -> isWritten(kept, 0));
            for (int i = 1; i < KEPT_MIB; i++) {
                assertThat(isWritten(kept, i)).as("MiB %d is written", i).isTrue();
            }
            FutureTask<Void> filler = new FutureTask<>(this::fill);
            Thread.ofPlatform().start(filler);
            Waiting.until("writes are refused", TIMEOUT, () -> !isWritten(gone, 0));
            filler.get();
            assertKept(kept, KEPT_MIB);
        }
        cluster.ashlar(1, "volume", "delete", "gone", "--now", "--yes").orThrow();

        cluster.killAtOnce(1, 2, 3);
        fill();
        cluster.start();
        try (MultipathClient kept = cluster.host("b", keptLun, MultipathOptions.DEFAULT, 1, 2)) {
            assertKept(kept, KEPT_MIB);
            assertThat(isWritten(kept, KEPT_MIB)).isFalse();

            for (Path mount : mounts) {
                Files.delete(mount.resolve("filler"));
            }
            Waiting.until("writes resume", TIMEOUT, () -> isWritten(kept, KEPT_MIB));
            assertKept(kept, KEPT_MIB + 1);
        }
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    private Void fill() throws Exception {
        for (Path mount : mounts) {
            String file = "of=" + mount.resolve("filler");
            Program.Result result =
                    Program.run(
                            TIMEOUT,
                            "dd",
                            "if=/dev/zero",
                            file,
                            "bs=1M",
                            "oflag=append",
                            "conv=notrunc");
            assertThat(result.exitCode()).as("dd ends with ENOSPC").isNotZero();
        }
        return null;
    }

    private static void assertKept(MultipathClient host, int mebibytes) throws Exception {
        int blocks = (1 << 20) / host.blockBytes();
        for (int i = 0; i < mebibytes; i++) {
            assertThat(host.read((long) i * blocks, blocks)).as("MiB %d", i).isEqualTo(contents(i));
        }
    }

    private static boolean isWritten(MultipathClient host, int mebibyte) throws Exception {
        try {
            host.write(((long) mebibyte << 20) / host.blockBytes(), contents(mebibyte));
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
