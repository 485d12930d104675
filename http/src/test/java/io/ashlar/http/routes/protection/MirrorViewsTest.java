package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.testsupport.ReportedHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A failback is never refused, and keeps out a host that still has the volume's former contents.
 */
class MirrorViewsTest extends MirrorPair {
    private final ReportedHost host = ReportedHost.ofIscsi(north.metadata, "iqn.2027-01.test:a");

    @BeforeEach
    void failOverUnderAHost() {
        north.ok("PUT", "volumes/db/any-host", "{}");
        mirror("db");
        host.writes(1, "db");
        failOver(north);
    }

    @Test
    void aHostThatHasKeptItsDeviceIsKeptOutUntilItDropsIt() {
        failOver(south);
        assertThat(north.metadata.state().isOffline(north.volume("db").id())).isFalse();
        assertThat(host.sees("db")).isFalse();
        assertThat(ReportedHost.ofIscsi(north.metadata, "iqn.2027-01.test:b").sees("db")).isTrue();

        host.isQuiet(1, "db");
        assertThat(host.sees("db")).isTrue();
    }

    @Test
    void aHostThatHasLoggedOutSeesTheVolumeAtOnce() {
        host.session(1, ViewReport.Event.LOGGED_OUT);
        failOver(south);

        assertThat(host.sees("db")).isTrue();
    }
}
