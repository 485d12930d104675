package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Upgrades a secure cluster from the package of a release under a verifying load, with a backup
 * policy, and a mirror to a cluster that stays on that release. Each test needs the ones before.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ProtectedUpgrade {
    private final Servers servers = new Servers();
    private final ReleasedVersion released;
    private final String version;
    private final String newFeature;

    InstalledCluster cluster;
    private Path previous;
    private Path current;
    private Servers.Server peer;
    private HostLoad load;

    /** The checksums of the snapshots of the volume "load", by their names. */
    private final Map<String, String> checksums = new LinkedHashMap<>();

    /**
     * @param newFeature a command that needs a newer format version than the release has
     */
    ProtectedUpgrade(ReleasedVersion released, String version, String newFeature) {
        this.released = released;
        this.version = version;
        this.newFeature = newFeature;
    }

    /** Turns on further features of the release, before the load starts. */
    void prepare() throws Exception {}

    /** Checks what is particular to the release, at a stage of the upgrade. */
    abstract void assertAt(String stage) throws Exception;

    /** Checks the data from {@link #prepare}, while another node is stopped. */
    void assertReadableOn(int node) throws Exception {}

    @BeforeAll
    void installThePreviousRelease() throws Exception {
        Release release = Release.build(released);
        previous = release.deb();
        current = Packages.build().deb();
        cluster = new InstalledCluster(servers, release, 2, 1, 1);
        peer = servers.boot("peer", 7, 0);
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
                () -> servers.ssh(peer, "ashlar pool show default").exitCode() == 0);
        prepare();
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
    void powerOff() throws Exception {
        try (servers) {
            if (load != null) {
                load.close();
            }
        }
    }

    private String onPeer(String script) throws Exception {
        return servers.ssh(peer, "set -e\n" + script).orThrow().output();
    }

    private void assertProtectedUnderLoad(String stage) throws Exception {
        load.awaitProgress();
        assertProtected(stage);
    }

    /** A backup and a point of the mirror complete, and the snapshots so far are unchanged. */
    private void assertProtected(String stage) throws Exception {
        cluster.ssh(
                1,
                "ashlar backup run often --wait && ashlar mirror sync load && ashlar snapshot create load "
                        + stage);
        checksums.put(stage, cluster.ssh(1, checksum("load@" + stage)));
        for (var snapshot : checksums.entrySet()) {
            assertThat(cluster.ssh(3, checksum("load@" + snapshot.getKey())))
                    .isEqualTo(snapshot.getValue());
        }
        assertAt(stage);
    }

    static String checksum(String snapshot) {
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
        for (int node = 1; node <= 2; node++) {
            cluster.awaitNoWarning();
            cluster.ssh(node, "systemctl stop ashlar");
            load.awaitProgress();
            assertReadableOn(3 - node);
            cluster.ssh(node, "systemctl start ashlar");
        }
        cluster.awaitNoWarning();
    }

    @Test
    @Order(3)
    void aDowngradedNodeDoes() throws Exception {
        cluster.upgrade(previous).orThrow();
        cluster.assertNodesRun("CURRENT", previous, previous, previous);
        assertProtectedUnderLoad("downgraded");
    }

    @Test
    @Order(4)
    void theUpgradedClusterDoesBeforeAndAfterItIsFinalized() throws Exception {
        cluster.upgrade(current).orThrow();
        cluster.assertNodesRun("READY_TO_FINALIZE", current, current, current);
        assertThat(cluster.refused(2, "ashlar " + newFeature)).contains("ashlar upgrade finalize");
        assertProtectedUnderLoad("upgraded");
        cluster.ashlar("upgrade finalize");
        cluster.assertNodesRun("CURRENT", current, current, current);
        cluster.ashlar(newFeature);
        assertProtectedUnderLoad("finalized");
        assertThat(
                        cluster.ssh(
                                1,
                                "systemctl is-active ashlar-smart.timer; systemctl show -P Result ashlar-smart.service"))
                .isEqualToIgnoringWhitespace("active success");
    }

    @Test
    @Order(5)
    void theBackupAndTheMirrorHaveTheHostsData() throws Exception {
        load.finish();
        assertProtected("last");
        assertThat(checksums.get("last").strip()).isEqualTo(load.checksum());
        cluster.ssh(
                1,
                "ashlar backup verify often --wait && ashlar backup restore nas often --suffix .restored --wait && ashlar snapshot create load.restored now");
        assertThat(cluster.ssh(1, checksum("load.restored@now"))).isEqualTo(checksums.get("last"));
        cluster.ssh(1, "ashlar mirror failover load");
        onPeer("ashlar snapshot create load now");
        assertThat(onPeer(checksum("load@now"))).isEqualTo(checksums.get("last"));
        assertThat(onPeer("ashlar --version")).contains(version);
        cluster.assertLogsAreClean();
    }
}
