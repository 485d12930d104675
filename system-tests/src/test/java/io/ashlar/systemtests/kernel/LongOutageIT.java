package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.HostRole;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.LinuxHost;
import io.ashlar.systemtests.guest.NvmeHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A Linux host with the host role's settings outlasts outages of any length, over iSCSI and
 * NVMe/TCP. The same settings with a limit, as release 0.6.0 had them, show what that protects. The
 * limit is scaled down from minutes to seconds; {@code -Dashlar.outageSeconds=660} makes the outage
 * longer than the real one. It has a network and a guest of its own.
 */
@Tag("kernel")
@Tag("needs.root")
final class LongOutageIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String NQN = "nqn.2014-08.org.example:uuid:2f0a1c5e-6f0b-4a43-9d55";
    private static final String MAP = "/dev/mapper/mpatha";
    private static final List<String> PROTOCOLS = List.of("iscsi", "nvme");
    private static final int LIMIT_SECONDS = 6;

    /** The guest's {@code polling_interval}. */
    private static final int CHECK_SECONDS = 2;

    /** Also longer than Linux's command timeout. */
    private static final Duration OUTAGE =
            Duration.ofSeconds(Integer.getInteger("ashlar.outageSeconds", 35));

    /** The nodes remember a path once two of their rounds, 20 s apart, have seen it. */
    private static final Duration TWO_ROUNDS = Duration.ofSeconds(50);

    private static KernelLab lab;
    private static DevCluster cluster;
    private static LinuxHost iscsi;
    private static NvmeHost nvme;
    private static String subsystem;
    private static long namespace;

    @BeforeAll
    static void start() throws Exception {
        lab = new KernelLab(GuestImage.get());
        cluster = lab.cluster();
        subsystem = cluster.targetName().replaceFirst("^iqn", "nqn");
        ashlar("host create " + KernelLab.INITIATOR);
        ashlar("host create " + NQN);
        createMapped("iscsi", KernelLab.INITIATOR + " --lun 1");
        namespace = createMapped("nvme", NQN);
        nvme = new NvmeHost(lab.guest(), NQN);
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
    void aHostKeepsItsFileSystemsAndRegainsAllPathsAfterALostMajority() throws Exception {
        attach(HostRole.nvmeOptions(), HostRole.file("multipath.conf"));
        assertNoLimits();
        mount();

        loseMajorityAndWrite();
        Thread.sleep(OUTAGE);
        assertThat(run("ls /tmp")).as("both writes wait").doesNotContain(".status");
        regainMajority();

        for (String protocol : PROTOCOLS) {
            assertThat(writeStatus(protocol)).as(protocol).isZero();
        }
        awaitPaths(DevCluster.NODES);
        lab.say("both writes have succeeded, and all paths are back");
        run(
                """
                set -e
                echo 3 > /proc/sys/vm/drop_caches
                for mount in /mnt/iscsi /mnt/nvme; do cmp /usr/bin/bash $mount/file; umount $mount; done
                e2fsck -fn %s
                e2fsck -fn %s
                """
                        .formatted(MAP, nvme.device(namespace)));
        assertThat(iscsi.errors()).isEmpty();
    }

    @Test
    @Order(2)
    void healthNamesAHostThatHasGivenUpANodeUntilItIsUpdated() throws Exception {
        attachWithLimits();
        Thread.sleep(TWO_ROUNDS);
        cluster.killAtOnce(3);
        Waiting.until("Linux deletes a controller", TIMEOUT, () -> nvmeLimits().size() == 2);
        cluster.startNode(3);
        lab.say("node 3 has restarted");
        assertThat(lostPaths()).isEmpty();

        Waiting.until("the warning", TIMEOUT, () -> !lostPaths().isEmpty());
        lab.say(lostPaths().toString());
        assertThat(lostPaths())
                .containsExactly(
                        "host " + NQN + " has lost its paths to nodes that are up: node 3 (NVMe)");
        awaitPaths(2);

        assertThat(removeNvmeLimits()).contains("changed");
        assertThat(removeNvmeLimits()).isEmpty();
        configure(HostRole.nvmeOptions(), HostRole.file("multipath.conf"));
        run(HostRole.nvmeConnectAll());
        awaitPaths(DevCluster.NODES);
        assertNoLimits();
        Waiting.until("the warning ends", TIMEOUT, () -> lostPaths().isEmpty());
    }

    @Test
    @Order(3)
    void withLimitsALostMajorityKillsBothFileSystems() throws Exception {
        attachWithLimits();
        mount();

        loseMajorityAndWrite();
        for (String protocol : PROTOCOLS) {
            assertThat(writeStatus(protocol)).as(protocol).isNotZero();
            lab.say("the write over " + protocol + " has failed");
        }
        regainMajority();

        awaitPaths(0);
        for (String protocol : PROTOCOLS) {
            String write = "dd if=/dev/zero of=/mnt/%s/other count=1 conv=fsync";
            assertThat(lab.guest().run(TIMEOUT, write.formatted(protocol)).exitCode())
                    .as(protocol)
                    .isNotZero();
        }
        run("umount /mnt/iscsi /mnt/nvme");
    }

    /** Without a limit, the writes to an unmapped volume wait until its LUN is reused. */
    @Test
    @Order(4)
    void aWaitingWriteDoesNotReachTheNextVolumeAtItsLun() throws Exception {
        attach(HostRole.nvmeOptions(), HostRole.file("multipath.conf"));
        ashlar("volume unmap iscsi " + KernelLab.INITIATOR);
        startWrite("iscsi", MAP + " oflag=direct count=1");
        Waiting.until("no path is left", TIMEOUT, () -> iscsi.multipath().readyPaths() == 0);

        long next = createMapped("next", KernelLab.INITIATOR + " --lun 1 --assume-detached");
        Waiting.until(
                "multipathd takes the paths out of the map",
                TIMEOUT,
                () -> !run("multipathd show paths raw format %m").contains("mpatha"),
                iscsi::multipathText);
        run("[ -e /tmp/iscsi.status ] || multipathd disablequeueing map mpatha");

        assertThat(writeStatus("iscsi")).isNotZero();
        ashlar("volume map next " + NQN);
        Waiting.until("its namespace", TIMEOUT, () -> !nvme.device(next).isEmpty());
        run("cmp -n 65536 /dev/zero " + nvme.device(next));
    }

    private static void ashlar(String arguments) throws Exception {
        cluster.ashlar(1, arguments.split(" ")).orThrow();
    }

    private static long createMapped(String volume, String mapping) throws Exception {
        ashlar("volume create " + volume + " --size 32MiB");
        ashlar("volume map " + volume + " " + mapping);
        return cluster.api(1).volume(volume).path("id").asLong();
    }

    private static String run(String script) throws IOException, InterruptedException {
        return lab.guest().run(TIMEOUT, script).orThrow().output();
    }

    private static void attachWithLimits() throws Exception {
        attach(
                HostRole.nvmeOptions().replaceFirst("(ctrl-loss-tmo=)\\S+", "$1" + LIMIT_SECONDS),
                HostRole.file("multipath.conf")
                        .replaceFirst(
                                "no_path_retry \\S+",
                                "no_path_retry " + LIMIT_SECONDS / CHECK_SECONDS));
    }

    private static void attach(String nvmeOptions, String multipathConf) throws Exception {
        nvme.disconnect(subsystem);
        configure(nvmeOptions, multipathConf);
        run("nvme connect-all"); // as at boot
        awaitPaths(DevCluster.NODES);
    }

    /** Writes the files as the role does. */
    private static void configure(String nvmeOptions, String multipathConf) throws Exception {
        run(
                """
                set -e
                echo '%s' > /etc/multipath/conf.d/ashlar.conf
                multipathd reconfigure
                echo '-t tcp -a %s -s 4420 %s' > /etc/nvme/discovery.conf
                """
                        .formatted(multipathConf, lab.address(1), nvmeOptions));
    }

    private static String removeNvmeLimits() throws Exception {
        return run("set -- " + subsystem + " apply\n" + HostRole.file("keep-nvme-controllers"));
    }

    /** One for each controller. */
    private static List<String> nvmeLimits() throws IOException, InterruptedException {
        return run("cat /sys/class/nvme/*/ctrl_loss_tmo 2> /dev/null || true").lines().toList();
    }

    /** No outage that a test can wait for shows that there is no limit at all. */
    private static void assertNoLimits() throws Exception {
        assertThat(nvmeLimits()).containsExactly("off", "off", "off");
        Waiting.until(
                "multipathd queues without a limit",
                TIMEOUT,
                () -> run("multipathd show maps raw format %Q").strip().equals("on"),
                () -> run("multipathd show maps status"));
        assertThat(run("iscsiadm -m node -o show | grep reopen_max").lines())
                .containsOnly("node.session.reopen_max = 0");
    }

    /** Waits for all iSCSI paths, and for exactly so many NVMe controllers, all of them live. */
    private static void awaitPaths(int controllers) throws Exception {
        Waiting.until(
                "all iSCSI paths and " + controllers + " NVMe paths",
                TIMEOUT,
                () ->
                        iscsi.multipath().readyPaths() == DevCluster.NODES
                                && nvmeLimits().size() == controllers
                                && nvme.anaStates(namespace).values().stream()
                                                .filter(state -> state.startsWith("live"))
                                                .count()
                                        == controllers,
                () -> iscsi.multipathText() + nvme.state());
    }

    private static void mount() throws Exception {
        run(
                """
                set -e
                mkdir -p /mnt/iscsi /mnt/nvme
                mkfs.ext4 -q -F %1$s
                mount -t ext4 %1$s /mnt/iscsi
                mkfs.ext4 -q -F %2$s
                mount -t ext4 %2$s /mnt/nvme
                """
                        .formatted(MAP, nvme.device(namespace)));
    }

    /** Two nodes are down, and the third refuses connections because it is isolated. */
    private static void loseMajorityAndWrite() throws Exception {
        cluster.killAtOnce(2, 3);
        lab.say("the majority is lost");
        for (String protocol : PROTOCOLS) {
            startWrite(protocol, "/mnt/" + protocol + "/file conv=fsync");
        }
    }

    private static void regainMajority() throws Exception {
        lab.say("nodes 2 and 3 start");
        cluster.startNode(2);
        cluster.startNode(3);
        cluster.awaitHealthy();
    }

    private static void startWrite(String name, String target) throws Exception {
        run(
                """
                rm -f /tmp/%1$s.status
                setsid bash -c 'dd if=/usr/bin/bash bs=64k of=%2$s; echo $? > /tmp/%1$s.status' > /dev/null 2>&1 &
                """
                        .formatted(name, target));
    }

    private static int writeStatus(String name) throws Exception {
        String script = "until [ -s /tmp/%1$s.status ]; do sleep 0.2; done; cat /tmp/%1$s.status";
        return Integer.parseInt(run(script.formatted(name)).strip());
    }

    /** Asks the node that has restarted. */
    private static List<String> lostPaths() throws IOException, InterruptedException {
        JsonNode conditions = cluster.api(3).get("/v1/health").path("conditions");
        return conditions
                .valueStream()
                .filter(each -> each.path("code").asString().equals("HOST_PATHS_LOST"))
                .map(each -> each.path("message").asString())
                .toList();
    }
}
