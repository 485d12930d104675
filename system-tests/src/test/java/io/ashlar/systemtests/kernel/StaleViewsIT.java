package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.OpenImage;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.NvmeHost;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The queued writes and the page cache of a Linux host with the host role's settings never reach
 * other contents. It has a network and a guest of its own.
 */
@Tag("kernel")
@Tag("needs.root")
final class StaleViewsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String HOST = KernelLab.INITIATOR;
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String STANDBY = "iqn.2001-04.org.example:standby";
    private static final String MAP = "/dev/mapper/mpatha";

    /** Longer than the time after which a quiet host counts as having dropped a volume. */
    private static final Duration OBSERVATION = Duration.ofSeconds(45);

    /** The steps of docs/hosts.md. */
    private static final String CLEAN_UP =
            """
            set -e
            paths=$(ls /sys/block/$(basename $(readlink -f %s))/slaves)
            multipathd disablequeueing map mpatha
            until umount /mnt; do sleep 1; done
            until multipath -f mpatha; do sleep 1; done
            for path in $paths; do echo 1 > /sys/block/$path/device/delete; done
            """
                    .formatted(MAP);

    private static KernelLab lab;
    private static DevCluster cluster;
    private static LinuxHost iscsi;

    @BeforeAll
    static void start() throws Exception {
        lab = new KernelLab(GuestImage.get());
        cluster = lab.cluster();
        for (String host : new String[] {HOST, NQN, STANDBY}) {
            ashlar("host create " + host);
        }
        ashlar("volume create db --size 32MiB");
        ashlar("volume map db " + HOST + " --lun 1");
        iscsi = new LinuxHost(lab.guest());
        iscsi.discover(lab.portal(1));
        iscsi.login();
    }

    @AfterAll
    static void stop() throws Exception {
        try (KernelLab closed = lab) {
            System.out.println(lab.guest().logs());
        }
    }

    @Test
    @Order(1)
    void aMountedVolumeIsNotRolledBackAndReturnsIfNothingHasChanged() throws Exception {
        awaitPaths(DevCluster.NODES);
        mount(MAP);
        ashlar("snapshot create db empty");
        assertRefused("snapshot rollback db@empty --yes", HOST);

        ashlar("volume unmap db " + HOST + " --yes");
        startWrite();
        awaitPaths(0);
        ashlar("volume map db " + HOST + " --lun 1");
        run("until [ -s /tmp/status ]; do sleep 0.2; done; grep -qx 0 /tmp/status");
    }

    @Test
    @Order(2)
    void queuedWritesDoNotReachWhatAStandbyHasWritten() throws Exception {
        ashlar("volume unmap db " + HOST + " --yes");
        startWrite();
        awaitPaths(0);
        standbyOverwrites("db");
        Thread.sleep(OBSERVATION);
        assertRefused("volume map db " + HOST + " --lun 1", HOST);

        run(CLEAN_UP);
        awaitAccepted("volume map db " + HOST + " --lun 1");
        run("iscsiadm -m session --rescan");
        awaitPaths(DevCluster.NODES);
        assertStandbysData("db");
    }

    @Test
    @Order(3)
    void aConnectedHostDoesNotChangeGroupsOntoItsLunUntilItHasLoggedOut() throws Exception {
        ashlar("volume unmap db " + HOST + " --yes");
        ashlar("volume create orders --size 32MiB");
        ashlar("host-group create prod");
        ashlar("volume map orders --group prod --lun 1");
        assertRefused("host-group add prod " + HOST, HOST);

        run("multipathd disablequeueing maps; iscsiadm -m node --logout");
        ashlar("host-group add prod " + HOST);
    }

    @Test
    @Order(4)
    void anNvmeHostThatMissesTheUnmapDoesNotGetTheVolumeBack() throws Exception {
        ashlar("volume create logs --size 32MiB");
        ashlar("volume map logs " + NQN);
        ashlar("snapshot create logs empty");
        long namespace = cluster.api(1).volume("logs").path("id").asLong();
        var nvme = new NvmeHost(lab.guest(), NQN);
        nvme.connectAll(lab.address(1), 4420);
        Waiting.until("the namespace", TIMEOUT, () -> !nvme.device(namespace).isEmpty());
        mount(nvme.device(namespace));

        run("ip link set eth0 down");
        startWrite();
        ashlar("volume unmap logs " + NQN + " --yes");
        standbyOverwrites("logs");
        Thread.sleep(OBSERVATION);
        assertRefused("volume map logs " + NQN, NQN);

        run("ip link set eth0 up");
        awaitAccepted("volume map logs " + NQN);
        Waiting.until("the new namespace", TIMEOUT, () -> !nvme.device(namespace).isEmpty());
        run("until [ -s /tmp/status ]; do sleep 0.2; done; umount /mnt");
        assertStandbysData("logs");

        assertRefused("snapshot rollback logs@empty --yes", NQN);
        run("nvme disconnect-all");
        awaitAccepted("snapshot rollback logs@empty --yes");
    }

    private static void ashlar(String arguments) throws Exception {
        cluster.ashlar(1, arguments.split(" ")).orThrow();
    }

    private static void assertRefused(String arguments, String host) throws Exception {
        Program.Result result = cluster.ashlar(1, arguments.split(" "));
        lab.say(result.errors());
        assertThat(result.exitCode()).as(result.toString()).isOne();
        assertThat(result.errors())
                .contains("host " + host + " may still have", "--assume-detached");
    }

    private static void awaitAccepted(String arguments) throws Exception {
        Waiting.until(
                arguments, TIMEOUT, () -> cluster.ashlar(1, arguments.split(" ")).exitCode() == 0);
        lab.say("accepted: " + arguments);
    }

    private static void run(String script) throws Exception {
        lab.guest().run(TIMEOUT, script).orThrow();
    }

    private static void awaitPaths(int count) throws Exception {
        Waiting.until(
                count + " paths",
                TIMEOUT,
                () -> iscsi.multipath().readyPaths() == count,
                iscsi::multipathText);
    }

    private static void mount(String device) throws Exception {
        run("set -e; mkfs.ext4 -q -F %1$s; mount -t ext4 %1$s /mnt; sync".formatted(device));
    }

    private static void startWrite() throws Exception {
        run(
                """
                rm -f /tmp/status
                setsid bash -c 'dd if=/usr/bin/bash of=/mnt/file bs=64k conv=fsync; echo $? > /tmp/status' > /dev/null 2>&1 &
                """);
    }

    private static void standbyOverwrites(String volume) throws Exception {
        OpenImage.runOnce(onStandby(volume), "write -P 7 0 32M");
    }

    private static void assertStandbysData(String volume) throws Exception {
        OpenImage.runOnce(onStandby(volume), "read -P 7 0 32M");
    }

    private static String onStandby(String volume) throws Exception {
        int lun = cluster.ashlarJson(1, "volume", "map", volume, STANDBY).path("lun").asInt();
        return OpenImage.at(cluster, 1, lun, STANDBY);
    }
}
