package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.OpenImage;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.WithCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A QEMU that has a volume open reaches no other contents, whatever an administrator changes. */
@Tag("volumes")
@Timeout(300)
@ExtendWith(WithCluster.class)
final class QemuViewsIT {
    private static void ashlar(DevCluster cluster, String arguments) throws Exception {
        cluster.ashlar(1, arguments.split(" ")).orThrow();
    }

    private static void assertRefused(DevCluster cluster, String arguments, String host)
            throws Exception {
        Program.Result result = cluster.ashlar(1, arguments.split(" "));
        assertThat(result.exitCode()).as(result.toString()).isOne();
        assertThat(result.errors()).contains("host " + host + " may still have");
    }

    private static int map(DevCluster cluster, String volume, String host) throws Exception {
        ashlar(cluster, "volume create " + volume + " --size 16MiB");
        return cluster.ashlarJson(1, "volume", "map", volume, host).path("lun").asInt();
    }

    @Test
    void aWaitingWriteReachesNoOtherVolumeAfterARestartOfItsNode(DevCluster cluster)
            throws Exception {
        String host = "iqn.2027-01.test:unreachable";
        ashlar(cluster, "host create " + host);
        int lun = map(cluster, "former", host);
        try (var vm = new OpenImage("raw", OpenImage.at(cluster, 2, lun, host))) {
            vm.signal("STOP");
            vm.send("write -P 1 0 4k");
            cluster.killNode(2);
            cluster.startNode(2);
            cluster.awaitHealthy();
            ashlar(cluster, "volume unmap former " + host + " --yes");

            int next = map(cluster, "next", host);
            assertThat(next).isNotEqualTo(lun);
            ashlar(cluster, "volume create forced --size 16MiB");
            assertRefused(cluster, "volume map forced " + host + " --lun " + lun, host);
            vm.signal("CONT");
            OpenImage.runOnce(OpenImage.at(cluster, 1, next, host), "read -P 0 0 4k");
        }
    }

    @Test
    void anImageThatIsOpenIsNotRolledBack(DevCluster cluster) throws Exception {
        String host = "iqn.2027-01.test:running";
        ashlar(cluster, "host create " + host);
        String image = OpenImage.at(cluster, 2, map(cluster, "disk", host), host);
        String empty = cluster.directory().resolve("empty.qcow2").toString();
        Duration timeout = Duration.ofMinutes(1);
        Program.run(timeout, "qemu-img", "create", "-f", "qcow2", empty, "8M").orThrow();
        Program.run(timeout, "qemu-img", "convert", "-n", "-f", "raw", "-O", "raw", empty, image)
                .orThrow();
        ashlar(cluster, "snapshot create disk empty");
        ashlar(cluster, "snapshot rollback disk@empty --discard --yes");

        try (var vm = new OpenImage("qcow2", image)) {
            vm.run("write -P 1 0 64k", "wrote");
            assertRefused(cluster, "snapshot rollback disk@empty --yes", host);
            assertRefused(cluster, "volume rewind disk --by 0s --yes", host);
            vm.run("read -P 1 0 64k", "read 65536");
            vm.quit();
        }
        ashlar(cluster, "snapshot rollback disk@empty --discard --yes");
    }

    @Test
    void aFencedHostStaysOutUntilItsVmHasEnded(DevCluster cluster) throws Exception {
        String host = "iqn.2027-01.test:fenced";
        ashlar(cluster, "host create " + host);
        int lun = cluster.volume("shared", "16MiB");
        String successor = OpenImage.at(cluster, 1, lun, "iqn.2027-01.test:successor");
        try (var vm = new OpenImage("raw", OpenImage.at(cluster, 2, lun, host))) {
            vm.run("write -P 1 0 4k", "wrote");
            ashlar(cluster, "host fence " + host + " --yes");
            OpenImage.runOnce(successor, "write -P 2 0 4k");

            assertRefused(cluster, "host delete " + host + " --yes", host);
            assertRefused(cluster, "host unfence " + host, host);
            vm.signal("KILL");
        }
        assertRefused(cluster, "host delete " + host + " --yes", host);
        ashlar(cluster, "host delete " + host + " --yes --assume-detached");
        OpenImage.runOnce(successor, "read -P 2 0 4k");
    }
}
