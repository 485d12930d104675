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

    /** A nearly full device fails after this many retries that lacked the space to merge. */
    private static final int UNMERGED_RETRIES_MAX = 10;

    private int delayTicks = DELAY_TICKS_MIN;
    private int remainingTicks;
    private long cleanTicks;

    /** How often a nearly full device may still retry. */
    private int retriesLeft = UNMERGED_RETRIES_MAX;

    Action onTick(boolean hasReadCorruptBlob, boolean isNearlyFull) {
        if (remainingTicks == 0 && !hasReadCorruptBlob) {
            onCleanTick(isNearlyFull);
            return Action.COLLECT;
        }
        cleanTicks = 0;
        if (isNearlyFull) {
            remainingTicks = 0;
            return retriesLeft-- > 0 ? Action.RETRY : Action.FAIL;
        }
        retriesLeft = UNMERGED_RETRIES_MAX;
        if (remainingTicks == 0) {
            remainingTicks = delayTicks;
            delayTicks = Math.min(2 * delayTicks, DELAY_TICKS_MAX);
        }
        return --remainingTicks > 0 ? Action.SUSPEND : Action.RETRY;
    }

    /** A retry has dropped all superseded blobs, so the next corrupt one is not repaired. */
    void onMerged() {
        retriesLeft = 0;
    }

    private void onCleanTick(boolean isNearlyFull) {
        cleanTicks++;
        if (!isNearlyFull || cleanTicks >= DELAY_TICKS_MIN) {
            retriesLeft = UNMERGED_RETRIES_MAX;
        }
        if (cleanTicks >= DELAY_TICKS_MAX) {
            delayTicks = DELAY_TICKS_MIN;
        }
    }
}
