package io.ashlar.volume.owner.ownership;

import io.ashlar.common.time.Clock;
import io.ashlar.volume.wire.HandOver;
import java.util.ArrayList;
import java.util.List;

/**
 * This node's tick counter as owner, which numbers its tickets (docs/dev/protocol.md, "Tickets").
 * Shared by its loops. Thread-safe.
 */
public final class IssuedTicks {
    private static final int ISSUED_MAX = HandOver.AGES_MAX;

    /** An immutable, thinned list of ticks and their issue times, oldest first. */
    private record Issued(long[] ticks, long[] nanos) {
        int count() {
            return ticks.length;
        }

        /** Returns a copy with one more entry, dropping the oldest if it is full. */
        Issued with(long tick, long now) {
            int kept = Math.min(count(), ISSUED_MAX - 1);
            long[] newTicks = new long[kept + 1];
            long[] newNanos = new long[kept + 1];
            System.arraycopy(ticks, count() - kept, newTicks, 0, kept);
            System.arraycopy(nanos, count() - kept, newNanos, 0, kept);
            newTicks[kept] = tick;
            newNanos[kept] = now;
            return new Issued(newTicks, newNanos);
        }
    }

    private final Clock clock;
    private final long ageMaxNanos;
    private final long spacingNanos;
    private volatile Issued issued = new Issued(new long[0], new long[0]);
    private volatile long current;

    public IssuedTicks(Clock clock, long ageMaxNanos) {
        this.clock = clock;
        this.ageMaxNanos = ageMaxNanos;
        // The list must cover more than the age bound, even though a lookup may use an older entry.
        this.spacingNanos = ageMaxNanos / (ISSUED_MAX / 2);
        advance();
    }

    public long current() {
        return current;
    }

    /** Issues the next tick. */
    public synchronized void advance() {
        long next = current + 1;
        long now = clock.nanos();
        Issued before = issued;
        int count = before.count();
        // Otherwise the tick's age counts from the previous entry, which overestimates it and is
        // safe.
        if (count == 0 || now - before.nanos()[count - 1] >= spacingNanos) {
            issued = before.with(next, now);
        }
        current = next;
    }

    /** Returns the current ages of the listed ticks, oldest first. */
    List<HandOver.Age> ages() {
        Issued known = issued;
        long now = clock.nanos();
        List<HandOver.Age> ages = new ArrayList<>(known.count());
        for (int i = 0; i < known.count(); i++) {
            ages.add(new HandOver.Age(known.ticks()[i], now - known.nanos()[i]));
        }
        return ages;
    }

    /** Whether the tick was issued within the age bound. False if in doubt. */
    boolean isYoung(long tick) {
        if (tick <= 0 || tick > current) {
            return false;
        }
        Issued known = issued;
        for (int i = known.count() - 1; i >= 0; i--) {
            if (known.ticks()[i] <= tick) {
                return clock.nanos() - known.nanos()[i] <= ageMaxNanos;
            }
        }
        return false;
    }
}
