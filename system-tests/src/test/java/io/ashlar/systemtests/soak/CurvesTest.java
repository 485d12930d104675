package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

/** The soak's verdict must notice growth, and accept what is merely slow to level off. */
class CurvesTest {
    private static boolean grows(Quantity quantity, IntToDoubleFunction byMinute) {
        Curves curves = new Curves();
        for (int minute = 0; minute < 120; minute++) {
            curves.add(quantity, "node", minute, byMinute.applyAsDouble(minute));
        }
        return curves.trends().getFirst().grows();
    }

    @Test
    void aSteadyLeakIsNoticed() {
        assertThat(grows(Quantity.HEAP, minute -> 100 + 0.25 * minute)).isTrue();
        assertThat(grows(Quantity.DESCRIPTORS, minute -> 300 + minute / 3.0)).isTrue();
    }

    @Test
    void aCacheThatFillsIsNoLeak() {
        assertThat(grows(Quantity.HEAP, minute -> 100 + Math.min(minute, 40))).isFalse();
    }

    @Test
    void aCompactedLogIsJudgedByItsPeaks() {
        assertThat(grows(Quantity.RAFT_LOG, minute -> 4 + minute % 27)).isFalse();
        assertThat(grows(Quantity.RAFT_LOG, minute -> 4 + minute % 27 + 0.5 * minute)).isTrue();
    }
}
