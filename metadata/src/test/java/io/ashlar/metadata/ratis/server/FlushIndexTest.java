package io.ashlar.metadata.ratis.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.junit.jupiter.api.Test;

/** TermChangesIT tests the class within Ratis. */
class FlushIndexTest {
    private final FlushIndex index = new FlushIndex(new RaftLogIndex("flushIndex", 20));

    @Test
    void aFlushOfTheReplacedEntriesDoesNotCount() {
        index.onTruncation(10);
        index.updateIncreasingly(22, _ -> {});
        assertThat(index.get()).isEqualTo(9);

        index.setUnconditionally(9, _ -> {});
        index.updateIncreasingly(11, _ -> {});
        assertThat(index.get()).isEqualTo(11);
    }

    @Test
    void eachTruncationLimitsTheIndexUntilItEnds() {
        index.onTruncation(10);
        index.onTruncation(13);
        assertThat(index.get()).isEqualTo(9);

        index.setUnconditionally(9, _ -> {});
        index.updateIncreasingly(15, _ -> {});
        assertThat(index.get()).isEqualTo(12);

        index.setUnconditionally(12, _ -> {});
        index.updateIncreasingly(14, _ -> {});
        assertThat(index.get()).isEqualTo(14);
    }

    @Test
    void aReceivedSnapshotEndsAllTruncations() {
        index.onTruncation(10);
        index.onTruncation(13);
        index.setUnconditionally(100, _ -> {});
        assertThat(index.get()).isEqualTo(100);
    }
}
