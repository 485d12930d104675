package io.ashlar.replication.group.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.ScrubHistory;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A pass that a job wants is made once, tried again when it fails, and not made in vain. */
class ScrubRecordTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long DAY = 86_400 * SECOND;
    private static final ScrubRecord.Order ORDER = new ScrubRecord.Order(7, Optional.empty(), true);

    /** Far from any pass of its own. */
    private final ScrubRecord record =
            new ScrubRecord(
                    new PgId(1, 1),
                    new ScrubSettings(
                            1L << 60, 1L << 60, 600 * SECOND, 1, 1, SECOND, 256 * 1024, 2),
                    0,
                    5);

    private ScrubStatus.State state() {
        return record.status(0, null, 0).state();
    }

    /** Protects a job from passes that are made again while their report is under way. */
    @Test
    void aPassForAJobIsMadeOnceHoweverLateTheView() {
        assertThat(record.due(SECOND)).isNull();
        record.want(ORDER);
        assertThat(record.due(SECOND)).isEqualTo(ORDER);
        assertThat(state()).isEqualTo(ScrubStatus.State.WAITING);
        record.ended(ORDER, 2 * SECOND);
        record.want(ORDER); // a view that does not show the report yet
        assertThat(record.due(3 * SECOND)).isNull();
        assertThat(state()).isEqualTo(ScrubStatus.State.IDLE);
        ScrubRecord.Order next = new ScrubRecord.Order(8, Optional.empty(), true);
        record.want(next);
        assertThat(record.due(3 * SECOND)).isEqualTo(next);
    }

    /** Protects a job from standing still after a member was silent, and members from a storm. */
    @Test
    void aPassThatFailedIsTriedAgainAfterAWhile() {
        record.want(ORDER);
        record.interrupted("node2 did not answer in time", SECOND);
        assertThat(record.due(2 * SECOND)).isNull();
        assertThat(record.due(7 * SECOND)).isEqualTo(ORDER);
    }

    /** Protects long passes: one slow answer in some days must not have them begin anew. */
    @Test
    void aPassThatFailedGoesOnWhereItStopped() {
        ChunkId last = new ChunkId(new VolumeId(2), 1, 9);
        record.want(ORDER);
        assertThat(record.comparedTo(ORDER)).isEmpty();
        record.compared(ORDER, last);
        record.interrupted("node2 did not answer in time", SECOND);
        assertThat(record.comparedTo(ORDER)).contains(last);
        assertThat(record.comparedTo(new ScrubRecord.Order(8, Optional.empty(), true))).isEmpty();
        record.ended(ORDER, 9 * SECOND);
        assertThat(record.comparedTo(ORDER)).isEmpty();
    }

    @Test
    void aNewProcessResumesADeepPassAndKnowsHowLateItIs() {
        ScrubRecord restarted = new ScrubRecord(new PgId(1, 1), ScrubSettings.DEFAULT, 0, 5);
        ChunkId last = new ChunkId(new VolumeId(2), 1, 9);
        restarted.adopt(new ScrubHistory(30 * DAY, DAY / 2, 8 * DAY, 3, Optional.of(last)), 0);
        ScrubRecord.Order deep = restarted.due(0);
        assertThat(deep).isEqualTo(new ScrubRecord.Order(0, Optional.empty(), true));
        restarted.interrupted("node2 did not answer in time", 0);
        restarted.ended(new ScrubRecord.Order(7, Optional.of(new VolumeId(1)), true), 0);
        assertThat(restarted.dueNanos(deep)).isEqualTo(-DAY);
        assertThat(restarted.comparedTo(deep)).contains(last);
        assertThat(restarted.status(0, null, 0).sinceDeepNanos()).isEqualTo(8 * DAY);

        restarted.ended(deep, DAY);
        restarted.adopt(new ScrubHistory(31 * DAY, 2 * DAY, 9 * DAY, 3, Optional.of(last)), DAY);
        assertThat(restarted.comparedTo(deep)).as("an outdated history is ignored").isEmpty();
        assertThat(restarted.due(DAY)).isNull();
    }

    @Test
    void restartsDoNotPostponeTheFirstDeepPass() {
        for (long salt = 0; salt < 20; salt++) {
            ScrubRecord restarted = new ScrubRecord(new PgId(1, 1), ScrubSettings.DEFAULT, 0, salt);
            restarted.adopt(new ScrubHistory(7 * DAY, 0, -1, 6, Optional.empty()), 0);
            assertThat(restarted.due(0))
                    .isEqualTo(new ScrubRecord.Order(0, Optional.empty(), true));
        }
    }

    @Test
    void aResumedPassKeepsWhatItHasFound() {
        ChunkId chunk = new ChunkId(new VolumeId(2), 1, 9);
        record.noteUnrecoverable(chunk, 3);
        record.compared(ORDER, chunk);
        record.begin(ORDER);
        assertThat(record.status(0, null, 0).unrecoverable()).hasSize(1);
    }

    /** Protects disks from work that nobody wants any more. */
    @Test
    void aPausedOrCancelledJobWantsNoPass() {
        record.want(ORDER);
        assertThat(record.isWanted(ORDER)).isTrue();
        record.want(null);
        assertThat(record.isWanted(ORDER)).isFalse();
        assertThat(record.isWanted(new ScrubRecord.Order(0, Optional.empty(), false))).isTrue();
    }
}
