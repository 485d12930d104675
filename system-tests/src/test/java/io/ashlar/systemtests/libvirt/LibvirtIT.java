package io.ashlar.systemtests.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.QemuImg;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.StallingLink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/virtual-machines.md as printed, in Debian's libvirtd. {@code
 * LibvirtDevicesIT} covers the steps that need the hypervisor's kernel.
 */
@ExtendWith(WithCluster.class)
@Tag("integrations")
@Tag("needs.root")
@Tag("needs.libvirt-clients")
final class LibvirtIT {
    private static final String HOST = "iqn.2001-04.org.example:vm1";

    @Test
    void aDomainBootsFromAnImportedOva(DevCluster cluster, @TempDir Path directory)
            throws Exception {
        try (Hypervisor hypervisor = new Hypervisor(cluster, directory)) {
            try {
                boot(hypervisor);
                snapshot(hypervisor, cluster, directory);
                attachOverIpv6(hypervisor, cluster);
                attachSnapshot(hypervisor);
                attachBlockDevice(hypervisor);
                hypervisor.shell("virsh destroy vm1");
            } catch (Exception | AssertionError e) {
                System.out.println(hypervisor.logs());
                throw e;
            }
        }
    }

    private static void boot(Hypervisor hypervisor) throws Exception {
        hypervisor.makeOva();
        hypervisor.define("vm1");
        hypervisor.shell("echo 'c0rrect-$horse-<1>' > chap-secret");
        hypervisor.shell(commandsOf("Importing an OVA").lines().findFirst().orElseThrow());
        hypervisor.shell(commandsOf("With QEMU's initiator"));
        Waiting.until(
                "the marker on the console",
                Hypervisor.TIMEOUT,
                () -> hypervisor.console().matches("(?s).*(BOOTED FROM \\S+\\s|Kernel panic).*"));
        System.out.println(hypervisor.console());
        assertThat(hypervisor.console()).contains("BOOTED FROM /dev/sda1");
    }

    /** The guest has not synced its file, so only the freeze puts it into the snapshot. */
    private static void snapshot(Hypervisor hypervisor, DevCluster cluster, Path directory)
            throws Exception {
        hypervisor.shell("until virsh guestinfo vm1 --hostname; do sleep 1; done");
        hypervisor.shell(commandsOf("Snapshots"));
        hypervisor.shell("ashlar volume clone vm1@before-upgrade copy --any-host");
        int lun = cluster.api(1).volume("copy").path("anyHostLun").asInt();
        QemuImg.convert(cluster.url(2, lun), directory.resolve("copy.raw").toString());
        assertThat(hypervisor.shell("debugfs -R 'cat /written' 'copy.raw?offset=1048576'"))
                .isEqualTo("written by the guest\n");
    }

    /** Also a LUN above 255, 4 KiB blocks, a read-only mapping, and a secret that exists. */
    private static void attachOverIpv6(Hypervisor hypervisor, DevCluster cluster) throws Exception {
        try (var link = new StallingLink(cluster.portal(2), InetAddress.getByName("::1"))) {
            String script =
                    """
                    ashlar volume create data --size 24MiB --block-size 4096
                    ashlar volume map data "$1" --lun 300 --read-only
                    ashlar volume show data --commands --via qemu --portal "$2" --domain vm1 \\
                        --target sdb | sh -e
                    virsh domblkinfo vm1 sdb
                    virsh detach-disk vm1 sdb --persistent
                    """;
            assertThat(hypervisor.shell(script, HOST, "[::1]:" + link.address().getPort()))
                    .containsPattern("Capacity: +" + (24 << 20));
        }
    }

    /** QEMU refuses a write-protected LUN unless the XML says that it is read-only. */
    private static void attachSnapshot(Hypervisor hypervisor) throws Exception {
        String script =
                """
                ashlar host-group create guests
                ashlar host-group add guests "$1"
                ashlar snapshot create data small
                ashlar volume resize data --size 32MiB
                ashlar volume map data@small --group guests
                ashlar volume show data@small --commands --via qemu --domain vm1 --target sdc | sh -e
                virsh domblkinfo vm1 sdc
                virsh detach-disk vm1 sdc --persistent
                ashlar volume unmap data@small --group guests --yes
                ashlar host-group delete guests
                """;
        assertThat(hypervisor.shell(script, HOST)).containsPattern("Capacity: +" + (24 << 20));
    }

    /**
     * This machine's kernel attaches no volume, so a loop device has the multipath device's name.
     */
    private static void attachBlockDevice(Hypervisor hypervisor) throws Exception {
        hypervisor.shell("ashlar volume create db --size 8MiB; truncate -s 8M db.raw");
        String loop = hypervisor.shell("losetup --find --show db.raw").strip();
        try {
            String name = "$(ashlar volume show db --xml | grep -o 'dm-uuid-mpath-[0-9a-f]*')";
            hypervisor.shell("cp -a \"$1\" by-id/" + name, loop);
            hypervisor.shell(commandsOf("Only the XML"));
            assertThat(hypervisor.shell("virsh domblkinfo vm1 vdb"))
                    .containsPattern("Capacity: +" + (8 << 20));
        } finally {
            hypervisor.shell("losetup --detach \"$1\"", loop); // takes effect at the last close
        }
    }

    /** The indented code under a heading of the manual. */
    private static String commandsOf(String heading) throws IOException {
        String commands =
                Files.readAllLines(Hypervisor.HOME.resolve("docs/virtual-machines.md")).stream()
                        .dropWhile(line -> !line.endsWith("# " + heading))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.matches(" {4}\\w.*"))
                        .collect(Collectors.joining("\n"));
        assertThat(commands).as(heading).isNotEmpty();
        return commands;
    }
}
