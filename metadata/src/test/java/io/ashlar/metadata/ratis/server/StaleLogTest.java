package io.ashlar.metadata.ratis.server;

import static io.ashlar.metadata.ratis.server.StaleLog.CHECKS_TO_FORGET;
import static io.ashlar.metadata.ratis.server.StaleLog.CHECKS_TO_RESTART;
import static io.ashlar.metadata.ratis.server.StaleLog.CHECKS_TO_STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.ratis.server.StaleLog.Remedy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A log is stale only while a working cluster is ahead of it and it does not advance. */
class StaleLogTest {
    private static final long NO_REPORT = -1;

    private final StaleLog log = new StaleLog();

    StaleLogTest() {
        log.check(10);
    }

    private List<Remedy> run(int checks, long own, long reported) {
        List<Remedy> remedies = new ArrayList<>();
        for (int i = 0; i < checks; i++) {
            log.report(reported);
            remedies.add(log.check(own));
        }
        remedies.removeIf(Remedy.NONE::equals);
        return remedies;
    }

    @Test
    void anIdleClusterIsNotStale() {
        assertThat(run(1000, 10, 10)).isEmpty();
    }

    @Test
    void aNodeThatCatchesUpSlowlyIsNotStale() {
        for (int own = 11; own < 100; own++) {
            assertThat(run(CHECKS_TO_STALE, own, 1000)).isEmpty();
        }
    }

    @Test
    void theLastReportOfALostLeaderDoesNotMakeItStale() {
        assertThat(run(1, 10, 11)).isEmpty();
        assertThat(run(1000, 10, NO_REPORT)).isEmpty();
        assertThat(run(1, 10, 11)).isEmpty();
    }

    @Test
    void sparseReportsMakeItStaleUntilItAdvances() {
        run(1, 10, 11);
        run(CHECKS_TO_STALE, 10, NO_REPORT);
        assertThat(run(1, 10, 11)).containsExactly(Remedy.RECONNECT);
        assertThat(log.isStale()).isTrue();
        run(1, 11, 12);
        assertThat(log.isStale()).isFalse();
    }

    @Test
    void itIsNoLongerStaleWhenTheClusterHasNoLeader() {
        run(CHECKS_TO_STALE + 1, 10, 11);
        assertThat(log.isStale()).isTrue();
        run(CHECKS_TO_FORGET, 10, NO_REPORT);
        assertThat(log.isStale()).isFalse();
    }

    /** A restart resets the commit index; regaining it is no progress. */
    @Test
    void restartsBackOff() {
        assertThat(run(CHECKS_TO_RESTART, 10, 11))
                .containsExactly(Remedy.RECONNECT, Remedy.RESTART);
        assertThat(run(1, -1, 11)).isEmpty();
        assertThat(run(3 * CHECKS_TO_RESTART - 1, 10, 11))
                .containsExactly(Remedy.RESTART, Remedy.RESTART);
        assertThat(log.isStale()).isTrue();
    }
}
