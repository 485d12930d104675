package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Under systemd, a node with two disks loses one while a host writes. Each test needs the ones
 * before.
 */
@Tag("deploy")
@Tag("needs.root")
final class DeadDiskIT {
    private static final int NODE = 2;
    private static final String MOUNT = "/srv/ashlar/disk2";
    private static final String UNIT = "srv-ashlar-disk2.mount";

    private static final Servers SERVERS = new Servers();
    private static InstalledCluster cluster;
    private static MultipathClient client;
    private static VerifyingLoad load;

    @BeforeAll
    static void installAndStartTheLoad() throws Exception {
        cluster = InstalledCluster.shared(SERVERS);
        assertThat(ssh("umask; systemctl show -P RequiresMountsFor ashlar"))
                .startsWith("0027")
                .doesNotContain("/srv");
        cluster.ashlar("volume qos load --iops 100");
        JsonNode status = cluster.ashlar("status");
        List<SessionOptions> paths =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> new InetSocketAddress(cluster.node(id).address(), 3260))
                        .map(portal -> SessionOptions.of(portal, status.path("target").asString()))
                        .toList();
        client =
                MultipathClient.open(
                        paths,
                        status.at("/volumes/0/anyHostLun").asInt(),
                        MultipathOptions.DEFAULT);
        load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1).withSeed(7));
        load.fill(client);
        load.start(client);
    }

    @AfterAll
    static void powerOff() throws Exception {
        try (SERVERS) {
            if (client != null) {
                client.close();
            }
        }
    }

    /** In a container, systemd makes no units for the devices of fstab. */
    private static void defineMountUnit(String device) throws Exception {
        Files.writeString(
                cluster.node(NODE).root().resolve("etc/systemd/system").resolve(UNIT),
                "[Mount]\nWhat=%s\nWhere=%s\nType=ext4\nLazyUnmount=yes\n"
                        .formatted(device, MOUNT));
        ssh("systemctl daemon-reload");
    }

    private static String disk() {
        return cluster.node(NODE).disks().get(1);
    }

    private static String ssh(String script) throws Exception {
        return cluster.ssh(NODE, script);
    }

    private static JsonNode device() throws Exception {
        return cluster.ashlar("node show " + NODE).at("/devices/1");
    }

    private static void awaitFailure(String reason) throws Exception {
        Waiting.until(
                "the device is reported as failed",
                InstalledCluster.TIMEOUT,
                () ->
                        device().hasNonNull("failure")
                                && device().path("failure").asString().contains(reason),
                () -> device().toString());
        cluster.awaitHealthy();
        load.check();
    }

    /** The mount point is made writable, so that only the node's own checks protect it. */
    private static void assertStartsWithoutTheDisk(String reason) throws Exception {
        ssh("chown ashlar " + MOUNT + " && systemctl restart ashlar");
        awaitFailure(reason);
        Program.Result replace =
                SERVERS.ssh(
                        cluster.node(NODE),
                        "ashlar device replace " + NODE + " " + device().path("id").asString());
        assertThat(replace.exitCode()).isNotZero();
        assertThat(replace.errors()).contains(MOUNT + ", which is not mounted");
        assertThat(ssh("ls -A " + MOUNT)).isEmpty();
    }

    @Test
    @Order(1)
    void anUpgradedNodeKeepsRunningWhenADiskDies() throws Exception {
        defineMountUnit(disk());
        // The drop-in of earlier releases, which installing the package must rewrite.
        Files.writeString(
                cluster.node(NODE)
                        .root()
                        .resolve("etc/systemd/system/ashlar.service.d/mounts.conf"),
                """
                [Unit]
                RequiresMountsFor="/srv/ashlar/disk1"
                RequiresMountsFor="/srv/ashlar/disk2"
                RequiresMountsFor="/var/lib/ashlar"
                """);
        assertThat(ssh("systemctl daemon-reload && systemctl show -P Requires ashlar"))
                .contains(UNIT);
        ssh("dpkg-reconfigure ashlar");
        assertThat(ssh("systemctl show -P RequiresMountsFor ashlar"))
                .contains("/var/lib/ashlar")
                .doesNotContain("/srv");
        assertThat(ssh("systemctl show -P After ashlar")).contains(UNIT);

        String process = ssh("systemctl show -P MainPID ashlar");
        SERVERS.breakDisk(disk());
        ssh("systemctl stop " + UNIT); // what systemd does when the device disappears
        awaitFailure("");
        assertThat(ssh("systemctl show -P MainPID ashlar")).isEqualTo(process);
        assertStartsWithoutTheDisk("");
    }

    @Test
    @Order(2)
    void theDeadDiskIsReplaced() throws Exception {
        List<String> disks = cluster.node(NODE).disks();
        ssh("rm /etc/systemd/system/" + UNIT + " && systemctl daemon-reload");
        cluster.ansible()
                .node(
                        cluster.node(NODE),
                        Integer.toString(NODE),
                        List.of(disks.getFirst(), disks.getLast()));
        cluster.ansible().play("replace-disk.yml", "-e", "node=store2 path=" + MOUNT).orThrow();
        assertThat(device().path("failure").asString("")).isEmpty();
    }

    @Test
    @Order(3)
    void theNodeStartsWithoutADiskAndUsesItAgainWhenItIsBack() throws Exception {
        String id = device().path("id").asString();
        defineMountUnit("/dev/missing");
        ssh("systemctl stop ashlar && umount " + MOUNT);
        assertStartsWithoutTheDisk("which is not mounted");

        defineMountUnit(cluster.node(NODE).disks().getLast());
        ssh("systemctl restart ashlar");
        cluster.awaitHealthy();
        assertThat(device().path("id").asString()).isEqualTo(id);
        assertThat(device().path("failure").asString("")).isEmpty();
    }

    @Test
    @Order(4)
    void theHostSawNoErrorAndNoWrongData() throws Exception {
        System.out.println(load.stop(Duration.ofMinutes(2)));
        load.verifyAll(client);
        assertThat(client.log().violations()).isEmpty();
    }
}
