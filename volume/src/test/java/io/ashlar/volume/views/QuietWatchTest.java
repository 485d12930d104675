package io.ashlar.volume.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.volume.AssociationId;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An iSCSI host's silence is evidence only if a device would have broken it. */
class QuietWatchTest {
    private static final String HOST = "iqn.2027-01.test:a";
    private static final NodeId NODE = new NodeId(1);
    private static final HostView LOST =
            HostView.begun(1, true).usedThrough(NODE, true).cutOffAt(2);

    private final ReportedSession session =
            new ReportedSession(
                    new AssociationId(HOST, HOST + ",i,0x00023d000001", NODE), () -> {});
    private final QuietWatch watch = new QuietWatch(session);

    private void probe(int times, int roundsApart) {
        for (int round = 0; round < times * roundsApart; round++) {
            if (round % roundsApart == 0) {
                session.onProbe();
            }
            watch.endRound(Viewer.NONE);
        }
    }

    private boolean becomesQuiet(HostView view) {
        Set<ViewReport.Quiet> quiet = Set.of();
        for (int round = 0; round < 20; round++) {
            session.onHeard();
            quiet = watch.endRound(Viewer.NONE.withView(new VolumeId(1), view));
        }
        return !quiet.isEmpty();
    }

    @Test
    void aHostThatHasTestedItsPathsRegularlyBecomesQuiet() {
        probe(3, 4);
        assertThat(becomesQuiet(LOST)).isTrue();
    }

    @Test
    void aHostThatOnlyScansNowAndThenDoesNot() {
        probe(10, 12);
        assertThat(becomesQuiet(LOST)).isFalse();
    }

    @Test
    void aDriversReportMakesUpForThat() {
        assertThat(becomesQuiet(LOST.withIsReported(true))).isTrue();
    }
}
