package io.ashlar.metadata.healing;

import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.model.Command;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Advances the clock of the locks by the leader's monotonic clock. Time without a leader is not
 * counted, so a lock can last longer, never shorter.
 */
final class LockTimes {
    private static final long STEP_MILLIS = LockBook.STEP_MILLIS_MAX / 2;
    private static final long NOT_MEASURING = -1;

    /** The value of the clock when the measurement began. */
    private long fromMillis = NOT_MEASURING;

    private long sinceNanos;
    private long proposedMillis;

    void restart() {
        fromMillis = NOT_MEASURING;
    }

    Optional<Command> step(LockBook book, long nowNanos) {
        if (!book.needsClock()) {
            restart();
        } else if (book.clockMillis() != fromMillis) {
            // After its own step, the next measurement continues where that one ended.
            long ownNanos = TimeUnit.MILLISECONDS.toNanos(book.clockMillis() - fromMillis);
            sinceNanos =
                    fromMillis != NOT_MEASURING && book.clockMillis() == proposedMillis
                            ? sinceNanos + ownNanos
                            : nowNanos;
            fromMillis = book.clockMillis();
        } else {
            long elapsed = TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos);
            if (elapsed > LockBook.STEP_MILLIS_MAX) {
                restart();
            } else if (elapsed >= STEP_MILLIS) {
                proposedMillis = fromMillis + elapsed;
                return Optional.of(new LockCommand.AdvanceLockClock(fromMillis, elapsed));
            }
        }
        return Optional.empty();
    }
}
