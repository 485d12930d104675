package io.ashlar.chunkstore.rocks.space;

/**
 * Decides when blob garbage collection runs after it has read a corrupt blob. RocksDB cannot
 * relocate such a blob, and fails each compaction that tries, so collection is suspended until the
 * block may have been repaired. A nearly full device retries at once and then fails: its groups are
 * rebuilt elsewhere, and stay writable. Owned by one thread.
 */
final class CollectionBackoff {
    enum Action {
        COLLECT,
        SUSPEND,
        RETRY,
        FAIL
    }

    private static final int DELAY_TICKS_MIN = 600;

    /** Each retry rewrites the table files, so the delay doubles up to this limit. */
    private static final int DELAY_TICKS_MAX = 32 * DELAY_TICKS_MIN;

    private int delayTicks = DELAY_TICKS_MIN;
    private int remainingTicks;
    private boolean hasRetriedWhileFull;

    Action onTick(boolean hasReadCorruptBlob, boolean isNearlyFull) {
        hasRetriedWhileFull &= isNearlyFull;
        if (remainingTicks == 0) {
            if (!hasReadCorruptBlob) {
                return Action.COLLECT;
            }
            if (hasRetriedWhileFull) {
                return Action.FAIL;
            }
            remainingTicks = delayTicks;
            delayTicks = Math.min(2 * delayTicks, DELAY_TICKS_MAX);
        }
        remainingTicks = isNearlyFull ? 0 : remainingTicks - 1;
        hasRetriedWhileFull = isNearlyFull;
        return remainingTicks > 0 ? Action.SUSPEND : Action.RETRY;
    }
}
