package io.ashlar.metadata.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two histories of the control state are told apart, also when their terms and indexes agree. */
class HistoryTest {
    private static final History COMMON = History.NONE.beginning(1, 10, 111);

    private static Timeline at(History history, long index) {
        return new Timeline(history.segments(), index);
    }

    private static boolean diverge(Timeline one, Timeline other) {
        assertThat(other.divergesFrom(one)).isEqualTo(one.divergesFrom(other));
        return one.divergesFrom(other);
    }

    @Test
    void aNodeThatLagsHasNotDiverged() {
        History later = COMMON.beginning(2, 21, 222);

        assertThat(diverge(at(COMMON, 15), at(COMMON, 20))).isFalse();
        assertThat(diverge(at(COMMON, 20), at(later, 30))).isFalse();
        assertThat(diverge(Timeline.NONE, at(later, 30))).isFalse();
    }

    @Test
    void aTermThatBeginsBeforeTheOtherEndsHasLostCommands() {
        assertThat(diverge(at(COMMON, 21), at(COMMON.beginning(2, 21, 222), 21))).isTrue();
    }

    @Test
    void aStateThatIsNotFinalizedWhereTheOtherWasHasLostCommands() {
        assertThat(diverge(at(History.NONE, 9), at(COMMON, 20))).isFalse();
        assertThat(diverge(at(History.NONE, 10), at(COMMON, 20))).isTrue();
        assertThat(diverge(at(History.NONE, 30), at(COMMON, 20))).isTrue();
    }

    @Test
    void twoLeadersOfOneTermDivergeForGood() {
        History one = COMMON.beginning(2, 21, 222);
        History other = COMMON.beginning(2, 21, 333);
        assertThat(diverge(at(one, 25), at(other, 25))).isTrue();

        History continued = other.beginning(3, 26, 444);
        var position = new Timeline(List.of(one.beginning(3, 26, 444).segments().getLast()), 30);
        assertThat(diverge(position, at(continued, 30))).isTrue();
    }

    @Test
    void aRecoveryFromAnOlderStateIsNoDivergence() {
        History recovered = COMMON.beginning(Timeline.Segment.RECOVERY, 16, 9).beginning(2, 18, 5);

        assertThat(diverge(at(COMMON.beginning(2, 21, 222), 30), at(recovered, 40))).isFalse();
        assertThat(diverge(at(COMMON.beginning(2, 14, 222), 30), at(recovered, 40))).isTrue();
    }

    @Test
    void theOldestSegmentsAreForgotten() {
        History history = COMMON;
        for (int term = 2; term < 2 * Timeline.SEGMENTS_MAX; term++) {
            history = history.beginning(term, 20 + term, term);
        }

        assertThat(history.segments()).hasSize(Timeline.SEGMENTS_MAX);
        assertThat(diverge(at(COMMON, 20), at(history, 2000))).isFalse();
    }

    @Test
    void theFileKeepsTheLongestTimeline(@TempDir Path directory) throws IOException {
        History later = COMMON.beginning(2, 21, 222);
        for (Timeline next :
                List.of(at(COMMON, 12), at(COMMON, 20), at(later, 21), at(later, 30))) {
            new HistoryFile(directory).advance(next, true);
            assertThat(new HistoryFile(directory).stored()).isEqualTo(next);
        }

        new HistoryFile(directory).advance(at(COMMON, 12), true);

        assertThat(new HistoryFile(directory).stored()).isEqualTo(at(later, 30));
    }

    @Test
    void aDamagedFileCountsAsNone(@TempDir Path directory) throws IOException {
        new HistoryFile(directory).advance(at(COMMON, 12), true);
        Path file = directory.resolve("history");
        byte[] intact = Files.readAllBytes(file);
        for (int i = 0; i < intact.length; i++) {
            byte[] damaged = intact.clone();
            damaged[i] ^= 1;
            Files.write(file, damaged);
            assertThat(new HistoryFile(directory).stored()).isEqualTo(Timeline.NONE);
        }
    }
}
