package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades two secure servers and a witness from the package of release 0.5.0, under a verifying
 * load. Each test needs the ones before.
 */
@Tag("upgrade")
@Tag("needs.root")
final class WitnessUpgradeIT {
    private static final int WITNESS = 3;
    private static final String CA_KEY = "cat /etc/ashlar/tls/ca.key 2> /dev/null || true";
    private static final String CERTIFICATE = "/var/lib/ashlar/node.crt";
    private static final Servers SERVERS = new Servers();

    private static Path previous;
    private static Path current;
    private static InstalledCluster cluster;
    private static HostLoad load;

    @BeforeAll
    static void installThePreviousRelease() throws Exception {
        Release release = Release.build(ReleasedVersion.V0_5);
        previous = release.deb();
        current = Packages.build().deb();
        cluster = new InstalledCluster(SERVERS, release, 1, 1, 0);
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
    void aNewServerWorksWithAnOldServerAndAnOldWitness() throws Exception {
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        cluster.upgrade(current, "--limit", "store1").orThrow();
        cluster.assertNodesRun("MIXED", current, previous, previous);
        assertLoadSurvivesStop(1);
        assertLoadSurvivesStop(2);
    }

    @Test
    @Order(2)
    void allNodesAreDowngradedBeforeFinalizing() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.upgrade(previous).orThrow();
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        load.awaitProgress();
    }

    @Test
    @Order(3)
    void theWitnessErasesTheKeyOfTheCaWhenTheUpgradeIsFinalized() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.assertNodesRun("READY_TO_FINALIZE", current, current, current);
        assertThat(cluster.ssh(WITNESS, CA_KEY).contains("PRIVATE KEY")).isTrue();
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", current, current, current);
        Waiting.until(
                "the witness has erased the key",
                InstalledCluster.TIMEOUT,
                () -> !cluster.ssh(WITNESS, CA_KEY).contains("PRIVATE KEY"),
                () -> cluster.ssh(1, "ashlar health || true"));
        cluster.awaitNoWarning();
        load.awaitProgress();
        cluster.assertLogsAreClean();
    }

    @Test
    @Order(4)
    void theLoadSurvivesAStopOfEachNode() throws Exception {
        // The witness can no longer sign a certificate, so it must get one from a server.
        cluster.ssh(WITNESS, "rm " + CERTIFICATE);
        for (int node = WITNESS; node >= 1; node--) {
            assertLoadSurvivesStop(node);
        }
        assertThat(cluster.ssh(WITNESS, "cat " + CERTIFICATE)).contains("BEGIN CERTIFICATE");
        load.finish();
    }

    private static void assertLoadSurvivesStop(int node) throws Exception {
        cluster.ssh(node, "systemctl stop ashlar");
        load.awaitProgress();
        cluster.ssh(node, "systemctl start ashlar");
        cluster.awaitNoWarning();
    }
}
