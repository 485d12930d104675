package io.ashlar.common.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Protects the slowest steps from being lost among fast ones, and the log from growing. */
class SlowLogTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void keepsTheSlowestOfEachIntervalForAWhile() {
        var log = new SlowLog<Long>(4);
        var random = new SplittableRandom(1);
        Map<Long, List<Long>> all = new TreeMap<>();
        long origin = Long.MAX_VALUE - 100 * SECOND; // the clock wraps
        long last = 3_600 * SECOND - SECOND / 10;
        for (long time = 0; time <= last; time += SECOND / 10) {
            // Each interval is faster than the one before.
            long nanos = random.nextLong(SECOND) + last - time;
            all.computeIfAbsent(time / SlowLog.INTERVAL_NANOS, _ -> new ArrayList<>()).add(nanos);
            if (log.isSlow(nanos, origin + time)) {
                log.add(time, nanos, origin + time);
            }
        }
        var kept = log.entries(origin + last);
        assertThat(kept).hasSizeBetween(4 * 45, 4 * 46);
        for (long interval = 135; interval < 180; interval++) {
            long wanted = interval;
            assertThat(
                            kept.stream()
                                    .filter(entry ->
                                            entry.step() / SlowLog.INTERVAL_NANOS == wanted)
                                    .map(SlowLog.Entry::nanos))
                    .containsExactlyInAnyOrderElementsOf(
                            all.get(interval).stream()
                                    .sorted(Comparator.reverseOrder())
                                    .limit(4)
                                    .toList());
        }
        assertThat(log.entries(origin + last + SlowLog.KEPT_NANOS + 1)).isEmpty();
    }
}
