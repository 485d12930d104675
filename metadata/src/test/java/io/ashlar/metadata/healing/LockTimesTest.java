package io.ashlar.metadata.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LockTimesTest {
    /**
     * Leaders change, stall and lose commands at random, each with a monotonic clock of its own.
     */
    @Test
    void theClockNeverRunsAheadOfRealTime() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            LockBook book =
                    LockBook.EMPTY.with(
                            new VolumeId(1),
                            new TreeMap<>(Map.of(1L, new Deadline(0, Long.MAX_VALUE))));
            var leader = new LockTimes();
            long offsetNanos = 0;
            long realMillis = 0;
            for (int tick = 0; tick < 20_000; tick++) {
                realMillis += random.nextInt(2000) == 0 ? 600_000 : 1000;
                if (random.nextInt(2000) == 0) {
                    leader = new LockTimes();
                    offsetNanos = random.nextLong(1L << 60);
                }
                if (leader.step(book, offsetNanos + realMillis * 1_000_000).orElse(null)
                                instanceof LockCommand.AdvanceLockClock advance
                        && random.nextInt(10) > 0) {
                    book = book.withClockMillis(advance.expectedMillis() + advance.elapsedMillis());
                }
                assertThat(book.clockMillis()).isLessThanOrEqualTo(realMillis);
            }
            assertThat(book.clockMillis()).as("seed %s", seed).isGreaterThan(19_000_000);
        }
    }
}
