package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code upgrade.yml} upgrades two secure servers and a witness from release 0.5.0. */
@Tag("upgrade")
@Tag("needs.root")
final class FullStopIT {
    private static final int WITNESS = 3;
    private static final String CA_KEY = "cat /etc/ashlar/tls/ca.key 2> /dev/null || true";

    @Test
    void anOldReleaseIsStoppedAsAWholeOnRequestAndFinalizesByItself() throws Exception {
        Release release = Release.build(ReleasedVersion.V0_5);
        Path old = release.deb();
        Path current = Packages.build().deb();
        try (Servers servers = new Servers()) {
            var cluster = InstalledCluster.install(servers, release, 1, 1, 0);
            try (HostLoad load = new HostLoad(cluster)) {
                load.awaitProgress();
                load.finish();

                Program.Result refused = cluster.upgrade(current);
                assertThat(refused.exitCode()).isNotZero();
                assertThat(refused.output()).contains("-e ashlar_full_stop=true");
                cluster.assertNodesRun("CURRENT", old, old, old);
                assertThat(cluster.ssh(WITNESS, CA_KEY).contains("PRIVATE KEY")).isTrue();

                cluster.upgrade(current, "-e", "ashlar_full_stop=true").orThrow();
                cluster.assertNodesRun("READY_TO_FINALIZE", current, current, current);
                assertThat(cluster.ashlar("status").at("/formats/version").asInt())
                        .isEqualTo(FormatVersion.PREVIOUS.number());
                load.verify();
            }
            assertWitnessRunsWithoutCaKey(cluster);
            cluster.assertLogsAreClean();
        }
    }

    private static void assertWitnessRunsWithoutCaKey(InstalledCluster cluster) throws Exception {
        Waiting.until(
                "the witness has erased the key",
                InstalledCluster.TIMEOUT,
                () -> !cluster.ssh(WITNESS, CA_KEY).contains("PRIVATE KEY"),
                () -> cluster.ssh(1, "ashlar health || true"));
        // It can no longer sign a certificate, so it must get one from a server.
        cluster.ssh(WITNESS, "rm /var/lib/ashlar/node.crt && systemctl restart ashlar");
        cluster.awaitNoWarning();
    }
}
