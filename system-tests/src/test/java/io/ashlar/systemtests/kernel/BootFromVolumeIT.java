package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.QemuImg;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.guest.Guest;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.Ledger;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.Machine;
import io.ashlar.systemtests.guest.Multipath;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A virtual machine whose only disk is a volume, attached by QEMU's own initiator. */
@ExtendWith(WithCluster.class)
@Tag("kernel")
@Tag("needs.root")
final class BootFromVolumeIT {
    private static final String VOLUME = "root";
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

    /**
     * Of a path: QEMU's time-out, several times, since the guest's kernel asks what is the matter.
     */
    private static final Duration PATH_TIMEOUT = Duration.ofSeconds(120);

    /** Where the disk's one partition begins. */
    private static final int PARTITION_BYTES = 1 << 20;

    private static final int MANY = 100;

    @Test
    void aMachineOutlivesTheNodeThatItBootedFrom(DevCluster cluster, @TempDir Path directory)
            throws Exception {
        // Protects virtual machines: their root, and what their databases have acknowledged.
        long began = System.nanoTime();
        GuestImage image = GuestImage.get();
        int lun = cluster.volume(VOLUME, Long.toString(Files.size(image.disk())));
        QemuImg.convert(image.disk().toString(), cluster.url(3, lun), "-n");
        cluster.own(1, VOLUME);
        say(began, "the disk is written");
        Machine machine =
                Machine.bootingFrom(
                        List.of(cluster.url(1, lun), cluster.url(2, lun)),
                        "iqn.2001-04.org.example:machine");
        long transactions;
        try (Guest guest = new Guest(machine, KernelLab.TARGET.resolve("machine"))) {
            try {
                transactions = work(cluster, guest, began);
            } catch (Exception | AssertionError e) {
                System.out.println(guest.logs());
                throw e;
            }
        }
        Path back = directory.resolve("disk");
        QemuImg.convert(cluster.url(3, lun), back.toString());
        String fileSystem = back + "?offset=" + PARTITION_BYTES;
        Program.run(CHECK_TIMEOUT, "e2fsck", "-fn", fileSystem).orThrow();
        Ledger.check(fileSystem, directory, transactions);
        say(began, "file system clean, database whole");
        cluster.awaitHealthy();
        cluster.assertReplicasEqual();
    }

    /** Returns the number of transactions when the guest has shut down. */
    private static long work(DevCluster cluster, Guest guest, long began) throws Exception {
        LinuxHost host = new LinuxHost(guest);
        awaitPaths(host, 2);
        System.out.print(host.multipathText());
        Ledger ledger = new Ledger(guest);
        ledger.start();
        say(began, ledger.awaitMore(MANY, PATH_TIMEOUT) + " transactions");
        cluster.killNode(1);
        say(began, "killed node 1, the owner, from which it booted");
        say(began, ledger.awaitMore(MANY, PATH_TIMEOUT) + " transactions");
        assertThat(readyPaths(host)).isEqualTo(1);
        cluster.startNode(1);
        host.reviveDisks();
        awaitPaths(host, 2);
        say(began, "the path is back");
        ledger.awaitMore(MANY, PATH_TIMEOUT);
        long transactions = ledger.finish();
        say(began, transactions + " transactions");
        assertThat(host.errors()).as("errors in the kernel's log").isEmpty();
        guest.shutDown();
        say(began, "shut down");
        return transactions;
    }

    private static void awaitPaths(LinuxHost host, int count) throws Exception {
        Waiting.until(
                count + " paths",
                PATH_TIMEOUT,
                () -> readyPaths(host) == count,
                host::multipathText);
    }

    private static int readyPaths(LinuxHost host) throws Exception {
        return Multipath.parse(host.multipathText(), Map.of()).readyPaths();
    }

    private static void say(long began, String what) {
        System.out.printf("%6.1f s %s%n", (System.nanoTime() - began) / 1e9, what);
    }
}
