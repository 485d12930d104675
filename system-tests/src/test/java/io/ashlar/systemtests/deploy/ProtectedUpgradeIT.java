package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Upgrades a secure cluster from the package of release 0.4.0 under a verifying load, with a backup
 * policy, and a mirror to a cluster that stays on that release. Each test needs the ones before.
 */
@Tag("deploy")
@Tag("needs.root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ProtectedUpgradeIT {
    private static final String RELEASE = "612d197b5d3e315f7ba1ed6b4cff946851247711";
    private static final Servers SERVERS = new Servers();

    private static Path previous;
    private static Path current;
    private static InstalledCluster cluster;
    private static Servers.Server peer;
    private static HostLoad load;

    /** The checksums of the snapshots of the volume "load", by their names. */
    private static final Map<String, String> CHECKSUMS = new LinkedHashMap<>();

    @BeforeAll
    static void installThePreviousRelease() throws Exception {
        Release release = Release.build(RELEASE);
        previous = release.deb();
        current = Packages.build().deb();
        cluster = new InstalledCluster(SERVERS, release, 2, 1, 1);
        peer = SERVERS.boot("peer", 7, 0);
        Files.copy(previous, peer.root().resolve("root/ashlar.deb"));
        onPeer(
"""
dpkg --install /root/ashlar.deb
echo 'ASHLAR_OPTIONS="--heap 512m"' > /etc/default/ashlar
mkdir /srv/disk
ashlar cluster init --voters %1$s --address %1$s --data /srv/disk
systemctl start ashlar
"""
                        .formatted(peer.address()));
        Waiting.until(
                "the peer has its pool",
                InstalledCluster.TIMEOUT,
                () -> SERVERS.ssh(peer, "ashlar pool show default").exitCode() == 0);
        load = new HostLoad(cluster);
        cluster.ssh(
                1,
"""
set -e
rm -rf /srv/shared/*
install -d -o ashlar /srv/shared/backups
ashlar backup repository add nas /srv/shared/backups --key-file /root/backups.key
ashlar backup policy set often load --repository nas --every 1min --keep-last 100 --wait
ashlar mirror peer invite south > /srv/shared/invitation
""");
        onPeer("ashlar mirror peer add north /srv/shared/invitation");
        cluster.ssh(1, "ashlar mirror set load load --rpo 1min");
    }

    @AfterAll
    static void powerOff() throws Exception {
        try (SERVERS) {
            if (load != null) {
                load.close();
            }
        }
    }

    private static String onPeer(String script) throws Exception {
        return SERVERS.ssh(peer, "set -e\n" + script).orThrow().output();
    }

    private static void assertProtectedUnderLoad(String stage) throws Exception {
        load.awaitProgress();
        assertProtected(stage);
    }

    /** A backup and a point of the mirror complete, and the snapshots so far are unchanged. */
    private static void assertProtected(String stage) throws Exception {
        cluster.ssh(
                1,
                "ashlar backup run often --wait && ashlar mirror sync load && ashlar snapshot create load "
                        + stage);
        CHECKSUMS.put(stage, cluster.ssh(1, checksum("load@" + stage)));
        for (var snapshot : CHECKSUMS.entrySet()) {
            assertThat(cluster.ssh(3, checksum("load@" + snapshot.getKey())))
                    .isEqualTo(snapshot.getValue());
        }
    }

    private static String checksum(String snapshot) {
        return "rm -f /root/image && ashlar volume export %s /root/image >&2 && sha256sum < /root/image"
                .formatted(snapshot);
    }

    @Test
    @Order(1)
    void thePreviousReleaseProtectsTheVolume() throws Exception {
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        assertProtectedUnderLoad("before");
    }

    @Test
    @Order(2)
    void aMixedClusterDoes() throws Exception {
        cluster.upgrade(current, "--limit", "store1").orThrow();
        cluster.assertNodesRun("MIXED", current, previous, previous);
        assertProtectedUnderLoad("mixed");
        assertThat(cluster.ashlar("top --slowest").path("silentNodes")).hasSize(2);
    }

    @Test
    @Order(3)
    void theUpgradedClusterDoesBeforeAndAfterItIsFinalized() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.assertNodesRun("READY_TO_FINALIZE", current, current, current);
        assertThat(cluster.refused(2, "ashlar pool latency default 3ms"))
                .contains("ashlar upgrade finalize");
        assertProtectedUnderLoad("upgraded");
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", current, current, current);
        cluster.ashlar("pool latency default 3ms");
        assertProtectedUnderLoad("finalized");
        assertThat(
                        cluster.ssh(
                                1,
                                "systemctl is-active ashlar-smart.timer; systemctl show -P Result ashlar-smart.service"))
                .isEqualToIgnoringWhitespace("active success");
    }

    @Test
    @Order(4)
    void theBackupAndTheMirrorHaveTheHostsData() throws Exception {
        load.finish();
        assertProtected("last");
        cluster.ssh(
                1,
                "ashlar backup verify often --wait && ashlar backup restore nas often --suffix .restored --wait && ashlar snapshot create load.restored now");
        assertThat(cluster.ssh(1, checksum("load.restored@now"))).isEqualTo(CHECKSUMS.get("last"));
        cluster.ssh(1, "ashlar mirror failover load");
        onPeer("ashlar snapshot create load now");
        assertThat(onPeer(checksum("load@now"))).isEqualTo(CHECKSUMS.get("last"));
        assertThat(onPeer("ashlar --version")).contains("0.4.0");
        for (int node = 1; node <= 3; node++) {
            // Only since the upgrade: at its shutdown, 0.4.0 may log a Raft heartbeat that it
            // refuses as an error.
            String log =
                    "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID ashlar)";
            assertThat(cluster.ssh(node, "journalctl -u ashlar"))
                    .doesNotContain("Scheduled restart");
            assertThat(cluster.ssh(node, log).lines())
                    .anyMatch(line -> line.contains(" INFO "))
                    .noneMatch(line -> line.contains(" ERROR "));
        }
    }
}
