package io.ashlar.node.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Progress reaches the next primary, costs no command while it stands still, and outlasts a wrong
 * clock.
 */
class ScrubProgressTest {
    private static final PgId PG = new PgId(1, 0);
    private static final long NOW = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long NANOS = 1_000_000;
    private static final Optional<ChunkId> CURSOR = Optional.of(new ChunkId(new VolumeId(1), 2, 3));

    private static List<ScrubStatus> scrubbed(long agoMillis) {
        long nanos = agoMillis < 0 ? -1 : agoMillis * NANOS;
        return List.of(
                new ScrubStatus(
                        PG,
                        ScrubStatus.State.RUNNING,
                        true,
                        0,
                        nanos,
                        nanos,
                        0,
                        0,
                        0,
                        0,
                        List.of(),
                        5,
                        CURSOR,
                        ""));
    }

    @Test
    void theNextPrimaryGetsWhatWasReported() {
        SortedMap<PgId, ScrubMark> marks =
                ScrubProgress.changed(new TreeMap<>(), scrubbed(HOUR), NOW);
        assertThat(ScrubProgress.history(marks.get(PG), NOW + HOUR))
                .isEqualTo(
                        new ScrubHistory(
                                HOUR * NANOS, 2 * HOUR * NANOS, 2 * HOUR * NANOS, 5, CURSOR));
        assertThat(ScrubProgress.changed(marks, scrubbed(2 * HOUR), NOW + HOUR + 400)).isEmpty();
    }

    @Test
    void aGroupThatIsNeverScrubbedBecomesOverdue() {
        ScrubMark mark = ScrubProgress.changed(new TreeMap<>(), scrubbed(-1), NOW).get(PG);
        assertThat(mark.isOverdue(NOW + 9 * 24 * HOUR)).isFalse();
        assertThat(mark.isOverdue(NOW + 11 * 24 * HOUR)).isTrue();
    }

    @Test
    void timesFromAClockThatWasAheadAreDiscarded() {
        long future = NOW + 9_000 * HOUR;
        ScrubMark wrong = new ScrubMark(future, future, future, 5, CURSOR);
        assertThat(ScrubProgress.history(wrong, NOW).sinceDeepNanos()).isEqualTo(-1);
        assertThat(ScrubProgress.changed(new TreeMap<>(Map.of(PG, wrong)), scrubbed(-1), NOW))
                .containsEntry(PG, new ScrubMark(NOW, ScrubMark.NEVER, ScrubMark.NEVER, 5, CURSOR));
    }
}
