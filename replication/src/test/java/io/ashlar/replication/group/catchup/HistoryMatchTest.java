package io.ashlar.replication.group.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.CatchUpProgress;
import io.ashlar.replication.wire.ChangeHistory;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a primary concludes from a learner's log. Each entry writes the block of its number. */
class HistoryMatchTest {
    private static BlockRange blocks(long first, int count) {
        return new BlockRange(new ChunkId(new VolumeId(1), 1, 0), (int) first, count);
    }

    private static List<LogEntry> log(long epoch, long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(at -> new LogEntry(epoch, at, LogEntry.Kind.WRITE, blocks(at, 1)))
                .toList();
    }

    private static List<LogEntry> concat(List<LogEntry> first, List<LogEntry> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static HistoryMatch match(
            List<LogEntry> primary, List<LogEntry> learner, long committed) {
        var device = new DeviceId(new UUID(7, 8));
        var join =
                new Join(new PgId(1, 0), 1, 1, 1, device, learner, committed, -1, false, List.of());
        var request = new ResumableJoin(join, CatchUpProgress.CURRENT);
        return HistoryMatch.of(primary, ChangeHistory.NONE, request, PgRules.ALL);
    }

    @Test
    void aShortAbsenceIsCoveredByTheLog() {
        HistoryMatch match = match(log(1, 1, 10), log(1, 1, 7), 7);
        assertThat(match.method()).isEqualTo(CatchUpMethod.LOG);
        assertThat(match.position()).isEqualTo(7);
        assertThat(match.dirty()).isEmpty();
    }

    @Test
    void distrustsATailOfAnOlderEpoch() {
        HistoryMatch match = match(concat(log(1, 1, 5), log(2, 6, 8)), log(1, 1, 9), 5);
        assertThat(match.position()).isEqualTo(5);
        assertThat(match.dirty()).containsExactly(blocks(6, 4));
    }

    /**
     * A member that got part of a reconcile shares later entries with the primary, but its own
     * earlier tail was never overwritten. Only its commit point shows that.
     */
    @Test
    void distrustsWhatTheLearnerDoesNotKnowToBeCommitted() {
        List<LogEntry> learner = concat(log(1, 102, 104), log(2, 105, 105));
        HistoryMatch match = match(concat(log(1, 103, 103), log(2, 105, 110)), learner, 103);
        assertThat(match.position()).isEqualTo(105);
        assertThat(match.dirty()).containsExactly(blocks(104, 2));
    }

    @Test
    void visitsAllChunksIfTheLogsShareNoEntry() {
        assertThat(match(log(3, 50, 60), log(1, 1, 20), 20).method())
                .isEqualTo(CatchUpMethod.NO_RECORD);
        assertThat(match(log(3, 50, 60), List.of(), 0).method()).isEqualTo(CatchUpMethod.REBUILD);
    }
}
