package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * {@code upgrade.yml} between the previous release and this build, on a secure cluster under a
 * verifying load. Each test needs the ones before.
 */
@Tag("upgrade")
@Tag("needs.root")
final class UpgradeIT {
    private static final String MOUNT = "/srv/ashlar/disk1";

    private static final Servers SERVERS = new Servers();
    private static InstalledCluster cluster;
    private static HostLoad load;
    private static Path older;
    private static Path newer;
    private static JsonNode olderFormats;

    @BeforeAll
    static void installAndStartTheLoad() throws Exception {
        Release previous = Release.build(ReleasedVersion.newest());
        older = previous.deb();
        newer = Packages.build().deb();
        cluster = InstalledCluster.install(SERVERS, previous, 1, 1, 1);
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
        cluster.ssh(2, "printf '[Service]\\nExecStartPre=/bin/false\\nRestart=no\\n' > " + dropIn);

        assertThat(cluster.upgrade(newer).exitCode()).isNotZero();
        cluster.assertNodesRun("MIXED", newer, older, older);
        assertThat(incarnations().get(2)).isEqualTo(third);
        for (int node : List.of(1, 3)) {
            assertThat(cluster.refused(node, "ashlar upgrade finalize"))
                    .contains("not supported by nodes 2, 3");
        }

        assertThat(cluster.ssh(3, "ashlar status"))
                .contains(InstalledCluster.versionOf(newer), "on nodes 2, 3");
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
    }

    @Test
    @Order(3)
    void aNodeIsDowngradedBeforeFinalizing() throws Exception {
        cluster.ashlar("snapshot create load by-the-newer-build");
        cluster.upgrade(older, "--limit", "store1").orThrow();
        cluster.assertNodesRun("MIXED", older, newer, newer);
        assertThat(cluster.ashlar("snapshot list").toString()).contains("by-the-newer-build");
        assertThat(snapshotVersion(1)).isEqualTo(olderFormats.path("state").asInt());
    }

    @Test
    @Order(4)
    void finalizingSwitchesTheNewFormatsOn() throws Exception {
        cluster.upgrade(newer).orThrow();
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", newer, newer, newer);
        assertThat(cluster.ashlar("status").at("/formats/version").asInt())
                .isEqualTo(FormatVersion.NEWEST.number());
        load.awaitProgress();
        cluster.assertLogsAreClean();
    }

    @Test
    @Order(5)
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

        load.finish();
    }
}
