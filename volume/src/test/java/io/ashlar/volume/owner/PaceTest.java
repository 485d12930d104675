package io.ashlar.volume.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.volume.owner.qos.RateLimiter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long SECOND = 1_000_000_000L;

    /**
     * Protects hosts of a volume that was idle for long from waiting for ever under a new limit.
     */
    @Test
    void aLowerLimitAfterDaysOfIdlenessLetsCommandsPass() {
        RateLimiter pace = new RateLimiter();
        long now = -5 * SECOND;
        pace.set(1e9, SECOND, now);
        pace.pay(1, now);
        for (int i = 0; i < 3; i++) {
            now += Duration.ofDays(30).toNanos();
            pace.set(i + 1, SECOND, now);
            assertThat(pace.waitNanos(1, now)).isZero();
        }
        pace.pay(3, now);
        pace.pay(3, now);
        assertThat(pace.waitNanos(1, now)).isBetween(1L, 2 * SECOND);
    }
}
