package io.ashlar.control.notify;

import java.util.concurrent.TimeUnit;

/** Counts the rounds in which a condition was present. Gaps of some minutes do not reset it. */
final class Sighting {
    private static final int ROUNDS_MIN = 3;
    private static final long GAP_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private int rounds;
    private long lastNanos;

    void note(long nowNanos) {
        rounds = isStale(nowNanos) ? 1 : Math.min(rounds + 1, ROUNDS_MIN);
        lastNanos = nowNanos;
    }

    boolean isConfirmed() {
        return rounds >= ROUNDS_MIN;
    }

    boolean isStale(long nowNanos) {
        return nowNanos - lastNanos > GAP_NANOS_MAX;
    }
}
