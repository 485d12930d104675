package io.ashlar.chunkstore.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Polling costs little where events are late, and returns when they become prompt again. */
class PollingTest {
    private static final long STEP_NANOS = 10_000;
    private long now;
    private final Polling polling = new Polling(() -> now);

    /** Returns how many of these waits were polled. */
    private int await(int waits, long nanosEach) {
        int polled = 0;
        for (int i = 0; i < waits; i++) {
            long due = now + nanosEach;
            if (polling.isWorthwhile()) {
                polled++;
                polling.poll(() -> {
                    now += STEP_NANOS;
                    return now >= due;
                });
            }
            now = Math.max(now, due);
        }
        return polled;
    }

    @Test
    void promptEventsAreAllPolledFor() {
        assertThat(await(1000, 100_000)).isEqualTo(1000);
    }

    @Test
    void aHungDiskEndsThePoll() {
        polling.poll(() -> {
            now += STEP_NANOS;
            return false;
        });

        assertThat(now).isLessThan(1_000_000);
    }

    @Test
    void lateEventsAreRarelyPolledForUntilTheyArePromptAgain() {
        assertThat(await(10_000, 5_000_000)).isLessThan(20);
        assertThat(await(10_000, 100_000)).isGreaterThan(8900);
    }
}
