package io.ashlar.chunkstore.rocks.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.rocks.space.CollectionBackoff.Action;
import org.junit.jupiter.api.Test;

class CollectionBackoffTest {
    private final CollectionBackoff backoff = new CollectionBackoff();

    @Test
    void doublesTheDelayUpToALimit() {
        for (int delay : new int[] {600, 1200, 2400, 4800, 9600, 19_200, 19_200}) {
            assertThat(backoff.onTick(false, false)).isEqualTo(Action.COLLECT);
            for (int tick = 1; tick < delay; tick++) {
                // Compactions that were already running fail, too.
                assertThat(backoff.onTick(tick < 3, false)).isEqualTo(Action.SUSPEND);
            }
            assertThat(backoff.onTick(false, false)).isEqualTo(Action.RETRY);
        }
    }

    @Test
    void aNearlyFullDeviceRetriesAtOnceAndThenFails() {
        assertThat(backoff.onTick(true, false)).isEqualTo(Action.SUSPEND);
        assertThat(backoff.onTick(false, true)).isEqualTo(Action.RETRY);
        backoff.onMerged();
        assertThat(backoff.onTick(false, true)).isEqualTo(Action.COLLECT);
        assertThat(backoff.onTick(true, true)).isEqualTo(Action.FAIL);
    }

    @Test
    void aDeviceThatFillsAgainGetsAnotherRetry() {
        assertThat(backoff.onTick(true, true)).isEqualTo(Action.RETRY);
        backoff.onMerged();
        assertThat(backoff.onTick(false, false)).isEqualTo(Action.COLLECT);
        assertThat(backoff.onTick(true, true)).isEqualTo(Action.RETRY);
    }

    @Test
    void repeatsARetryThatCouldNotMerge() {
        for (int retry = 0; retry < 10; retry++) {
            assertThat(backoff.onTick(true, true)).isEqualTo(Action.RETRY);
        }
        assertThat(backoff.onTick(true, true)).isEqualTo(Action.FAIL);
    }

    @Test
    void aLaterCorruptBlockGetsItsOwnRetry() {
        for (int block = 0; block < 2; block++) {
            assertThat(backoff.onTick(true, true)).isEqualTo(Action.RETRY);
            backoff.onMerged();
            expect(600, true, Action.COLLECT);
        }
    }

    @Test
    void aLaterCorruptBlockStartsWithTheShortestDelay() {
        for (int block = 0; block < 2; block++) {
            assertThat(backoff.onTick(true, false)).isEqualTo(Action.SUSPEND);
            expect(598, false, Action.SUSPEND);
            expect(1, false, Action.RETRY);
            expect(19_200, false, Action.COLLECT);
        }
    }

    private void expect(int ticks, boolean isNearlyFull, Action action) {
        for (int tick = 0; tick < ticks; tick++) {
            assertThat(backoff.onTick(false, isNearlyFull)).isEqualTo(action);
        }
    }
}
