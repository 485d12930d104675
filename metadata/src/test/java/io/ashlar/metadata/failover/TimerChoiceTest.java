package io.ashlar.metadata.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** The hysteresis of {@code auto}. */
final class TimerChoiceTest {
    private static final long MILLI = 1_000_000L;
    private static final long WAIT = TimerChoice.WAIT_NANOS_MIN;

    private long now;
    private final TimerChoice choice = new TimerChoice(() -> now);
    private ControlState view = ofVersion(4);

    private static ControlState ofVersion(int active) {
        return ControlState.initial()
                .withVersions(new Versions(active, Collections.emptySortedMap()));
    }

    private FailoverTimers after(long nanos) {
        now += nanos;
        return choice.update(view).timers();
    }

    @Test
    void aModerateDelayKeepsTheTimersAsTheyAre() {
        // Protects a cluster near the limit from changing back and forth.
        after(0);
        after(WAIT - 1);
        choice.onDelay(60 * MILLI);
        assertThat(after(WAIT - 1)).isEqualTo(FailoverTimers.STANDARD);
        assertThat(after(1)).isEqualTo(FailoverTimers.FAST);
        choice.onDelay(60 * MILLI);
        assertThat(after(1)).isEqualTo(FailoverTimers.FAST);
    }

    @Test
    void aLongDelayEndsTheFastTimersAtOnceAndDoublesTheWait() {
        // Protects a machine that is busy from time to time from false failovers.
        after(0);
        for (long wait = WAIT; wait <= 4 * WAIT; wait *= 2) {
            assertThat(after(wait - 1)).isEqualTo(FailoverTimers.STANDARD);
            assertThat(after(1)).isEqualTo(FailoverTimers.FAST);
            choice.onDelay(110 * MILLI);
            assertThat(choice.timers()).isEqualTo(FailoverTimers.STANDARD);
        }
    }

    @Test
    void aPeerThatIsNotReadyCountsWhileItIsHeard() {
        // Protects a busy peer from the fast timers, and the others from a dead one's last word.
        after(0);
        after(WAIT);
        choice.onPeer(new NodeId(2), false);
        assertThat(after(FailoverTimers.STANDARD.graceNanos())).isEqualTo(FailoverTimers.STANDARD);
        assertThat(after(1)).isEqualTo(FailoverTimers.FAST);
    }
}
