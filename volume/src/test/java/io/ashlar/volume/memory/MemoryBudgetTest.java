package io.ashlar.volume.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private static final long MAX = 24 << 20;
    private static final int COMMAND = 32 << 10;
    private static final int GREEDY = 64;

    private final MemoryBudget budget = new MemoryBudget(MAX);

    /** Protects a host from others that ask for more than there is. */
    @Test
    void greedySessionsLeaveRoomForOneThatComesLater() {
        List<MemoryBudget.Share> greedy = new ArrayList<>();
        for (int i = 0; i < GREEDY; i++) {
            greedy.add(budget.share());
        }
        boolean gotMore = true;
        while (gotMore) {
            gotMore = false;
            for (MemoryBudget.Share each : greedy) {
                gotMore |= each.tryTake(COMMAND);
            }
        }
        assertThat(budget.used()).isGreaterThan(MAX * 9 / 10);

        MemoryBudget.Share late = budget.share();
        int commands = 0;
        while (late.tryTake(COMMAND)) {
            commands++;
        }
        assertThat(commands).as("commands at once").isGreaterThanOrEqualTo(8);
    }

    @Test
    void aSessionAloneMayHoldAThird() {
        MemoryBudget.Share alone = budget.share();
        while (alone.tryTake(COMMAND)) {
            // as much as it gets
        }
        assertThat(budget.used()).isBetween(MAX / 3 - COMMAND, MAX / 3);
    }

    /** Protects from a host that could never send a large command to a small node. */
    @Test
    void aSessionThatHoldsNothingMayTakeAllThatIsLeft() {
        MemoryBudget.Share share = budget.share();
        assertThat(share.tryTake(MAX + 1)).isFalse();
        assertThat(share.tryTake(MAX)).isTrue();
        assertThat(share.tryTake(1)).isFalse();
        assertThat(budget.share().tryTake(1)).isFalse();
        share.release(MAX);
        assertThat(budget.used()).isZero();
    }
}
