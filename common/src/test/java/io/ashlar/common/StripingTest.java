package io.ashlar.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The mapping of chunks to groups is a format: stored data depends on it. */
final class StripingTest {
    private static final Striping UNSPLIT = Striping.of(64);

    @Test
    void anUnsplitPoolStartsEachVolumeAtItsBase() {
        assertThat(UNSPLIT.groupOf(5, 0)).isEqualTo(5);
        assertThat(UNSPLIT.groupOf(63, 130)).isEqualTo(1);
    }

    @Test
    void aSplitPoolKeepsItsMapping() {
        Striping split = UNSPLIT.withCount(16_384);
        assertThat(IntStream.of(0, 1, 2, 63).map(base -> split.groupOf(base, 0)))
                .containsExactly(0, 11_329, 6_274, 9_215);
    }

    @Test
    void aChunkStaysInItsGroupOrGoesToAChildOfIt() {
        for (int count = 64; count < 4096; count *= 2) {
            Striping before = UNSPLIT.withCount(count);
            Striping after = UNSPLIT.withCount(2 * count);
            for (int base = 0; base < 64; base++) {
                for (long chunk = 0; chunk < 1L << 28; chunk = 3 * chunk + 1) {
                    PgId parent = new PgId(1, before.groupOf(base, chunk));
                    PgId group = new PgId(1, after.groupOf(base, chunk));
                    assertThat(group.index() % count).isEqualTo(parent.index());
                    assertThat(after.regroup(parent, chunk)).isEqualTo(group);
                    assertThat(before.regroup(group, chunk)).isEqualTo(parent);
                    assertThat(after.holds(parent, chunk)).isEqualTo(group.equals(parent));
                    assertThat(after.baseOf(group.index(), chunk)).isEqualTo(base);
                    assertThat(after.firstChunk(base, group.index()))
                            .isEqualTo(chunk % (2 * count));
                }
            }
        }
    }

    @Test
    void theFirstChunksOfVolumesAreSpreadOverTheNewGroups() {
        Striping split = UNSPLIT.withCount(4096);
        assertThat(IntStream.range(0, 64).map(base -> split.groupOf(base, 0) / 64).distinct())
                .hasSize(64);
    }
}
