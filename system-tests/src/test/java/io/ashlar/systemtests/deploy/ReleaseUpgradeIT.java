package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.AuthenticatingHost;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import io.ashlar.systemtests.upgrade.JournalErrors;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a secure cluster from the previous release to this build, downgrades it, upgrades it
 * again and finalizes, under verifying iSCSI and NVMe loads. Each test needs the ones before.
 */
@Tag("upgrade-old")
@Tag("needs.root")
final class ReleaseUpgradeIT {
    private static final String NEEDS_NEW_FORMAT = "ashlar project create team";

    private static final Servers SERVERS = new Servers();
    private static final List<JournalErrors> ERRORS =
            List.of(new JournalErrors(), new JournalErrors(), new JournalErrors());
    private static Path previous;
    private static Path current;
    private static InstalledCluster cluster;
    private static AuthenticatingHost host;
    private static Credentials credentials;
    private static VolumeHistory history;
    private static HostLoad load;

    @BeforeAll
    static void installThePreviousRelease() throws Exception {
        Release release = Release.build(ReleasedVersion.V0_3);
        previous = release.deb();
        current = Packages.build().deb();
        cluster = new InstalledCluster(SERVERS, release, 2, 1, 1);
        host = SERVERS.bootAuthenticatingHost("app", 9);
        credentials = new Credentials(cluster, host);
        history = new VolumeHistory(cluster, credentials);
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

    @Test
    @Order(1)
    void thePreviousReleaseWorks() throws Exception {
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        recordOldProcesses();
        assertClusterWorks();
    }

    @Test
    @Order(2)
    void aMixedClusterWorksThroughNodesAndCommandsOfBothReleases() throws Exception {
        cluster.upgrade(current, "--limit", "store1").orThrow();
        cluster.assertNodesRun("MIXED", current, previous, previous);
        assertThat(cluster.refused(1, "ashlar upgrade finalize")).contains("nodes 2, 3");
        assertAll(() -> administer(3, 1), ReleaseUpgradeIT::assertClusterWorks);
    }

    @Test
    @Order(3)
    void theUpgradeKeepsTheOldFormats() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.assertNodesRun("READY_TO_FINALIZE", current, current, current);
        assertThat(cluster.refused(2, NEEDS_NEW_FORMAT)).contains("ashlar upgrade finalize");
        // The previous release must also start with the configuration that this leaves.
        cluster.ansible().play("install.yml", "-e", "ashlar_package=" + current).orThrow();
        assertClusterWorks();
    }

    @Test
    @Order(4)
    void theDowngradeWorksAfterAGracefulStopAndAfterACrash() throws Exception {
        // Node 2 is killed, so the previous release replays a journal that this build wrote.
        String dropIn = "/etc/systemd/system/ashlar.service.d/crash.conf";
        cluster.ssh(
                2,
                "printf '[Service]\\nKillSignal=SIGKILL\\n' > "
                        + dropIn
                        + " && systemctl daemon-reload");
        cluster.upgrade(previous).orThrow();
        cluster.ssh(2, "rm " + dropIn + " && systemctl daemon-reload");
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        recordOldProcesses();
        assertClusterWorks();
    }

    @Test
    @Order(5)
    void theSecondUpgradeIsFinalizedAndCannotBeUndone() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", current, current, current);
        cluster.ssh(2, NEEDS_NEW_FORMAT);
        Program.Result downgrade = cluster.upgrade(previous);
        assertThat(downgrade.exitCode()).isNotZero();
        assertThat(downgrade.output()).contains("There is no downgrade after");

        // Node 3 then has the credentials from a snapshot in the new format.
        cluster.ssh(3, "systemctl restart ashlar");
        cluster.awaitHealthy();
        assertClusterWorks();
    }

    @Test
    @Order(6)
    void hostsAndNodesSawNoError() throws Exception {
        assertAll(load::finish, host::finishLoad);
        for (int node = 1; node <= 3; node++) {
            List<String> journal = cluster.ssh(node, "journalctl -u ashlar").lines().toList();
            assertThat(journal).anyMatch(line -> line.contains(" INFO "));
            assertThat(ERRORS.get(node - 1).in(journal)).as("the log of node %d", node).isEmpty();
        }
    }

    private static void recordOldProcesses() throws Exception {
        String lastPid = "journalctl -u ashlar -t ashlar -n 1 -o cat --output-fields=_PID";
        for (int node = 1; node <= 3; node++) {
            ERRORS.get(node - 1).addOldRelease(Long.parseLong(cluster.ssh(node, lastPid).strip()));
        }
    }

    private static void assertClusterWorks() {
        assertAll(
                load::awaitProgress,
                credentials::assertTokensAndCertificatesWork,
                () -> host.assertLoginsWork(cluster.addresses()),
                () -> administer(1, 3),
                ReleaseUpgradeIT::assertScrubFindsNothing);
    }

    /** The client's node also owns the volume, so that each request involves both nodes. */
    private static void administer(int client, int server) throws Exception {
        history.addRound(server, client);
        history.verify(server);
        NodeApi api = credentials.api(server);
        credentials.change(
                server, "POST", "/v1/tokens", Map.of("name", "temp", "role", "operator"));
        api.change("DELETE", "/v1/tokens/temp", "");
        credentials.ashlar(client, server, "volume create temp --size 8MiB");
        credentials.change(server, "PATCH", "/v1/volumes/temp", Map.of("size", "16MiB"));
        assertThat(credentials.ashlar(client, server, "status")).containsPattern("temp +16 MiB");
        api.change("DELETE", "/v1/volumes/temp?now=true", "");
        assertThat(api.get("/v1/audit").toString()).contains("alice", "/v1/volumes/temp");
    }

    private static void assertScrubFindsNothing() throws Exception {
        NodeApi api = credentials.api(1);
        long job =
                credentials
                        .change(1, "POST", "/v1/jobs", Map.of("kind", "SCRUB", "deep", true))
                        .path("id")
                        .asLong();
        Waiting.until(
                "the scrub ends",
                InstalledCluster.TIMEOUT,
                () -> api.job(job).path("state").asString().equals("DONE"),
                () -> api.job(job).toString());
        assertThat(api.scrub().path("nodes"))
                .hasSize(3)
                .allSatisfy(node -> {
                    assertThat(node.required("damaged").asLong()).isZero();
                    assertThat(node.required("inconsistent").asLong()).isZero();
                });
    }
}
