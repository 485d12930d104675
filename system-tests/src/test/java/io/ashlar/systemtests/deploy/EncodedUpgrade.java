package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.packages.ReleasedVersion;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** {@link ProtectedUpgrade} with encoded data and locks. */
abstract class EncodedUpgrade extends ProtectedUpgrade {
    private static final int ARCHIVE_BYTES = 24 << 20;
    private static final String ARCHIVE = "archive@sealed";

    private String archived;

    EncodedUpgrade(ReleasedVersion released, String version, String newFeature) {
        super(released, version, newFeature);
    }

    @Override
    void prepare() throws Exception {
        archived =
                cluster.ssh(
                        1,
"""
set -e
head -c %d /dev/urandom > /root/archive.img
{
    ashlar volume import /root/archive.img archive
    ashlar pool set default --code 2+1 --cold-after 2s --force
    ashlar snapshot create archive sealed
    ashlar snapshot lock archive@sealed --for 1d
    ashlar lock set --delay 1d
} >&2
sha256sum < /root/archive.img
"""
                                .formatted(ARCHIVE_BYTES));
    }

    @Override
    void assertAt(String stage) throws Exception {
        Waiting.until(
                "the archive is encoded",
                InstalledCluster.TIMEOUT,
                () ->
                        cluster.ashlar("capacity").at("/pools/0/encoded/liveBytes").asLong(0)
                                >= ARCHIVE_BYTES);
        for (int node : new int[] {1, 3}) {
            assertReadableOn(node);
            assertThat(cluster.refused(node, "ashlar snapshot delete " + ARCHIVE + " --yes"))
                    .contains("locked");
            assertThat(cluster.ssh(node, "ashlar lock show")).contains("1d");
        }
    }

    @Override
    void assertReadableOn(int node) throws Exception {
        assertThat(cluster.ssh(node, checksum(ARCHIVE))).isEqualTo(archived);
    }

    @Test
    @Order(6)
    void theOldStripesSurviveTheLossOfEachNode() throws Exception {
        // The mirror has failed over to the peer, which has no backup policy.
        cluster.ssh(1, "ashlar health mute MIRROR_NO_BACKUP --for 1h");
        for (int node = 1; node <= 3; node++) {
            cluster.awaitNoWarning();
            cluster.ssh(node, "systemctl stop ashlar");
            assertReadableOn(node % 3 + 1);
            cluster.ssh(node, "systemctl start ashlar");
        }
        cluster.awaitNoWarning();
    }
}
