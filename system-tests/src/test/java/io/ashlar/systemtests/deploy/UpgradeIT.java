package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.NewerFormats;
import io.ashlar.systemtests.packages.NewerPackage;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * {@code upgrade.yml} between this build and one with {@link NewerFormats}, on a secure cluster
 * under a verifying load. {@link ReleaseUpgradeIT} has this build as the newer one. Each test needs
 * the ones before.
 */
@Tag("upgrade")
@Tag("needs.root")
final class UpgradeIT {
    private static final String MOUNT = "/srv/ashlar/disk1";
    private static final String NEW_GROUP = NewerFormats.GROUP_PREFIX + "group";

    private static final Servers SERVERS = new Servers();
    private static InstalledCluster cluster;
    private static HostLoad load;
    private static Path older;
    private static Path newer;
    private static JsonNode olderFormats;

    @BeforeAll
    static void installAndStartTheLoad() throws Exception {
        older = Packages.build().deb();
        cluster = new InstalledCluster(SERVERS, 1, 1, 1);
        newer = NewerPackage.build(older, SERVERS.directory().resolve("newer"));
        olderFormats = cluster.ashlar("status").path("formats");
        load = new HostLoad(cluster);
    }

    @AfterAll
    static void powerOff() throws Exception {
        try (SERVERS) {
            if (load != null) {
                load.close();
            }
        }
    }

    private static List<String> incarnations() throws Exception {
        return cluster.ashlar("status").path("nodes").findValuesAsString("incarnation");
    }

    /** From the frame of the node's newest snapshot, which it writes when it stops. */
    private static int snapshotVersion(int node) throws Exception {
        String newest =
                "$(ls -t /var/lib/ashlar/raft/raft/*/sm/snapshot.* | grep -v md5 | head -1)";
        return Integer.parseInt(
                cluster.ssh(node, "od -An -j4 -N2 -tu2 --endian=big " + newest).strip());
    }

    @Test
    @Order(1)
    void theUpgradeStopsAtANodeThatDoesNotComeBack() throws Exception {
        cluster.assertNodesRun("CURRENT", older, older, older);
        String third = incarnations().get(2);
        String dropIn = "/etc/systemd/system/ashlar.service.d/broken.conf";
        cluster.ssh(2, "printf '[Service]\\nExecStartPre=/bin/false\\n' > " + dropIn);

        assertThat(cluster.upgrade(newer).exitCode()).isNotZero();
        cluster.assertNodesRun("MIXED", newer, older, older);
        assertThat(incarnations().get(2)).isEqualTo(third);
        for (int node : List.of(1, 3)) {
            assertThat(cluster.refused(node, "ashlar upgrade finalize"))
                    .contains("not supported by nodes 2, 3");
        }
        assertThat(cluster.refused(1, "ashlar host-group create " + NEW_GROUP))
                .contains("ashlar upgrade finalize");
        assertThat(cluster.ssh(3, "ashlar status"))
                .contains(NewerPackage.versionOf(newer), "on nodes 2, 3");
        cluster.ssh(2, "systemctl stop ashlar && rm " + dropIn);
    }

    @Test
    @Order(2)
    void aSecondRunGoesOnAndDoesNotFinalize() throws Exception {
        String first = incarnations().getFirst();
        assertThat(cluster.upgrade(newer).orThrow().output())
                .contains("'ashlar upgrade finalize' activates it");
        cluster.assertNodesRun("READY_TO_FINALIZE", newer, newer, newer);
        assertThat(incarnations().getFirst()).isEqualTo(first);
        assertThat(cluster.ashlar("status").path("formats")).isEqualTo(olderFormats);
        assertThat(cluster.refused(2, "ashlar host-group create " + NEW_GROUP))
                .contains("ashlar upgrade finalize");
    }

    @Test
    @Order(3)
    void allNodesAreDowngradedBeforeFinalizing() throws Exception {
        cluster.ashlar("snapshot create load by-the-newer-build");
        cluster.upgrade(older).orThrow();
        cluster.assertNodesRun("CURRENT", older, older, older);
        assertThat(cluster.ashlar("snapshot list").toString()).contains("by-the-newer-build");
        for (int node = 1; node <= 3; node++) {
            assertThat(snapshotVersion(node)).isEqualTo(olderFormats.path("state").asInt());
            assertThat(cluster.ssh(node, "journalctl -u ashlar"))
                    .doesNotContain(NewerFormats.RECEIVED);
        }
    }

    @Test
    @Order(4)
    void theHostSawNoErrorAndNoWrongData() throws Exception {
        load.finish();
    }

    /** Until a node's upgrade begins, its status is that of a release without format versions. */
    @Test
    @Order(5)
    void anEarlierReleaseIsStoppedAsAWholeOnlyOnRequest() throws Exception {
        String script =
                """
                #!/bin/bash
                [ -e /var/cache/ashlar.upgrading ] && exec /usr/bin/ashlar "$@"
                /usr/bin/ashlar "$@" | sed -E 's/"(formats|build)"/"unknown"/'
                """;
        for (int node = 1; node <= 3; node++) {
            Files.writeString(cluster.node(node).root().resolve("usr/local/bin/ashlar"), script);
            cluster.ssh(node, "chmod +x /usr/local/bin/ashlar");
        }
        List<String> before = incarnations();
        Program.Result refused = cluster.upgrade(newer);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("-e ashlar_full_stop=true");
        assertThat(incarnations()).isEqualTo(before);

        cluster.upgrade(newer, "-e", "ashlar_full_stop=true").orThrow();
        for (int node = 1; node <= 3; node++) {
            Files.delete(cluster.node(node).root().resolve("usr/local/bin/ashlar"));
        }
        cluster.assertNodesRun("READY_TO_FINALIZE", newer, newer, newer);
        assertThat(incarnations()).doesNotContainAnyElementsOf(before);
        load.verify();
    }

    @Test
    @Order(6)
    void finalizingSwitchesTheNewFormatsOn() throws Exception {
        load = new HostLoad(cluster);
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", newer, newer, newer);
        JsonNode formats = cluster.ashlar("status").path("formats");
        for (String format : List.of("version", "wire", "state")) {
            assertThat(formats.path(format).asInt())
                    .isEqualTo(olderFormats.path(format).asInt() + 1);
        }
        cluster.ashlar("host-group create " + NEW_GROUP);
        for (int node = 1; node <= 3; node++) {
            int id = node;
            Waiting.until(
                    "node " + id + " receives the new message",
                    Duration.ofMinutes(1),
                    () -> cluster.ssh(id, "journalctl -u ashlar").contains(NewerFormats.RECEIVED),
                    () -> cluster.ssh(id, "journalctl -u ashlar"));
        }
    }

    @Test
    @Order(7)
    void anOlderBuildIsRefusedAfterwardsAndDamagesNothing() throws Exception {
        Program.Result downgrade = cluster.upgrade(older);
        assertThat(downgrade.exitCode()).isNotZero();
        assertThat(downgrade.output()).contains("There is no downgrade after");

        cluster.ssh(
                3,
                "systemctl stop ashlar && umask 022 && dpkg-deb --extract /var/cache/ashlar.deb /opt/older");
        assertThat(snapshotVersion(3)).isEqualTo(olderFormats.path("state").asInt() + 1);
        String run =
                "cd / && timeout 120 setpriv --reuid=ashlar --regid=ashlar --clear-groups /opt/older/usr/bin/ashlar node run --heap 512m";
        String files =
                "find /var/lib/ashlar/raft " + MOUNT + " -type f -printf '%p %s %T@\\n' | sort";
        String before = cluster.ssh(3, files);
        assertThat(cluster.refused(3, run))
                .contains("the cluster uses format version", "no downgrade after");
        assertThat(cluster.ssh(3, files)).isEqualTo(before);

        // As if it had crashed before it recorded the version.
        cluster.ssh(3, "rm /var/lib/ashlar/formats");
        assertThat(cluster.refused(3, run)).contains("written by a newer Ashlar");

        Program.Result unhealthy = cluster.upgrade(newer, "-e", "ashlar_upgrade_check_timeout=3");
        assertThat(unhealthy.exitCode()).isNotZero();
        assertThat(unhealthy.output())
                .contains("The cluster is not healthy")
                .doesNotContain("Stop the node");

        cluster.ssh(3, "systemctl start ashlar");
        assertThat(
                        Ansible.changes(
                                cluster.upgrade(newer, "-e", "ashlar_upgrade_check_timeout=240")
                                        .orThrow()))
                .isZero();
        assertThat(cluster.ssh(3, "ashlar host-group list --local")).contains(NEW_GROUP);
        load.finish();
    }
}
