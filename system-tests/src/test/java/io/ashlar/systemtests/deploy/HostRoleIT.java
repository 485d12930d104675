package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The host role on a virtual machine with stock Debian 12: its own kernel, systemd, udev and
 * multipath defaults. Each test needs the ones before.
 */
@Tag("deploy")
@Tag("needs.root")
@Isolated // the role runs in an emulated guest, and must end within the limit of a playbook
final class HostRoleIT {
    private static final String ATTACH = "ashlar_host_attach=yes";

    private static final Servers SERVERS = new Servers();
    private static InstalledCluster cluster;
    private static Server host;
    private static FioHost linux;

    @BeforeAll
    static void boot() throws Exception {
        cluster = InstalledCluster.shared(SERVERS);
        host = SERVERS.bootVirtualMachine("app", 9);
        linux = new FioHost(SERVERS, host);
        cluster.ansible().host(host);
        cluster.ansible().set("ashlar_host_portal_pattern", "^203[.]");
        cluster.ansible().set("ansible_timeout", 60);
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    private static String ssh(String script) throws Exception {
        return linux.ssh(script);
    }

    private static Program.Result applyRole(String variables) throws Exception {
        return cluster.ansible().play("install.yml", "--tags", "hosts", "-e", variables);
    }

    private static List<String> nvmePaths() throws Exception {
        return Pattern.compile("traddr=([^,]+),")
                .matcher(ssh("nvme list-subsys"))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    @Order(1)
    void theStringFalseDoesNotAttach() throws Exception {
        applyRole("ashlar_host_attach=false").orThrow();
        assertThat(ssh("iscsiadm -m node").lines()).hasSize(3);
        assertThat(ssh("iscsiadm -m session || true")).isEmpty();
    }

    @Test
    @Order(2)
    void theVolumeGetsAMapAndOtherDisksDoNot() throws Exception {
        applyRole(ATTACH).orThrow();
        linux.awaitReadyPaths(3);
        assertThat(ssh("multipath -ll"))
                .containsOnlyOnce("ASHLAR,Volume")
                .contains("queue_if_no_path", "prio=50");
        // The machine has another array's disk on two paths.
        assertThat(ssh("lsblk -ndo VENDOR").lines().filter(line -> line.startsWith("QEMU")))
                .hasSize(3);
        assertThat(ssh("dmsetup ls --target multipath").lines()).hasSize(1);
    }

    @Test
    @Order(3)
    void aVerifyingLoadSurvivesTheRestartOfTheOwnerAndItsCrash() throws Exception {
        linux.startLoad();
        for (String command :
                List.of("systemctl restart ashlar", "systemctl kill --signal=KILL ashlar")) {
            linux.awaitRounds();
            cluster.ssh(cluster.ashlar("volume show load").path("owner").asInt(), command);
            linux.awaitRounds();
            cluster.awaitHealthy();
            linux.awaitReadyPaths(3);
        }
        linux.awaitRounds();
        linux.stopLoadAndVerify();
    }

    @Test
    @Order(4)
    void aVolumeThatIsMappedLaterGetsAMapWithoutTheRole() throws Exception {
        cluster.ashlar("volume create later --size 16MiB --any-host");
        ssh("iscsiadm -m session --rescan");
        linux.awaitReadyPaths(6);
    }

    @Test
    @Order(5)
    void aHostOfAnEarlierReleaseGetsMapsUnlessAPathIsInUse() throws Exception {
        ssh(
                """
                set -e
                rm /etc/udev/rules.d/59-ashlar.rules
                udevadm control --reload
                iscsiadm -m node --logout
                multipath -F && multipath -W
                iscsiadm -m node --login
                udevadm settle
                path=$(ls /dev/disk/by-path/ip-* | head -n 1)
                mkfs.ext4 -q -F $path && mount $path /mnt
                """);
        assertThat(ssh("multipath -ll")).as("with Debian's defaults").isEmpty();
        Program.Result refused = applyRole(ATTACH);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("is in use without multipathing");

        ssh("umount /mnt");
        applyRole(ATTACH).orThrow();
        linux.awaitReadyPaths(6);
    }

    @Test
    @Order(6)
    void thePatternLimitsNvmePathsAndAllPathsReturnAfterARebootEvenOfANodeThatWasDown()
            throws Exception {
        String[] selected = {cluster.node(1).address(), cluster.node(3).address()};
        applyRole("ashlar_host_protocol=nvme ashlar_host_portal_pattern=113.1[13]:").orThrow();
        assertThat(nvmePaths()).containsExactlyInAnyOrder(selected);

        String bootId = "cat /proc/sys/kernel/random/boot_id";
        String before = ssh(bootId);
        cluster.ssh(3, "systemctl stop ashlar");
        SERVERS.ssh(host, "systemctl reboot");
        Waiting.until(
                "the host has rebooted",
                InstalledCluster.TIMEOUT,
                () ->
                        SERVERS.ssh(host, bootId)
                                .output()
                                .lines()
                                .anyMatch(id -> !before.contains(id)));
        ssh("systemctl is-system-running --wait || true");
        assertThat(nvmePaths()).containsExactly(cluster.node(1).address());
        linux.awaitReadyPaths(4);

        cluster.ssh(3, "systemctl start ashlar");
        Waiting.until(
                "the host connects to node 3",
                InstalledCluster.TIMEOUT,
                () -> nvmePaths().size() > 1);
        assertThat(nvmePaths()).containsExactlyInAnyOrder(selected);
        linux.awaitReadyPaths(6);
    }

    @Test
    @Order(7)
    void aHostWithTheFormerLimitsLosesThemAndRegainsAnNvmePath() throws Exception {
        String limits = "cat /sys/class/nvme/*/ctrl_loss_tmo";
        ssh(
                """
                set -e
                sed -i 's/no_path_retry.*/no_path_retry 60/' /etc/multipath/conf.d/ashlar.conf
                multipathd reconfigure
                echo 600 | tee /sys/class/nvme/*/ctrl_loss_tmo
                echo 1 > $(ls /sys/class/nvme/*/delete_controller | head -n 1)
                """);
        assertThat(ssh(limits).lines()).containsExactly("600");

        applyRole("ashlar_host_protocol=nvme ashlar_host_portal_pattern=113.1[13]:").orThrow();
        assertThat(ssh(limits).lines()).containsExactly("off", "off");
        applyRole(ATTACH).orThrow();
        assertThat(ssh("multipathd show maps raw format %Q").lines().map(String::strip))
                .containsExactly("on", "on");
    }
}
