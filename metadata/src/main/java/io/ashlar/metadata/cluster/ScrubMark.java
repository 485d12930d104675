package io.ashlar.metadata.cluster;

import io.ashlar.common.ChunkId;
import java.time.Duration;
import java.util.Optional;

/**
 * A group's scrub progress, as its primary last reported it. Times are that node's wall clock, in
 * milliseconds since 1970.
 *
 * @param sinceMillis when the group was first reported
 * @param lightMillis when the last pass of either kind ended, or {@link #NEVER}
 * @param deepMillis when the last deep pass ended, or {@link #NEVER}
 * @param lightPasses selects the sample of the next light pass
 * @param deepCursor the last chunk that an unfinished deep pass has compared
 */
public record ScrubMark(
        long sinceMillis,
        long lightMillis,
        long deepMillis,
        int lightPasses,
        Optional<ChunkId> deepCursor) {
    public static final long NEVER = 0;

    /**
     * A deep pass is due after a week, and takes up to three days if all groups are due at once.
     */
    public static final Duration OVERDUE = Duration.ofDays(10);

    /** For how long some of the group's data may not have been verified. */
    public Duration unverifiedFor(long nowMillis) {
        long from = deepMillis == NEVER ? sinceMillis : deepMillis;
        return Duration.ofMillis(Math.max(0, nowMillis - from));
    }

    public boolean isOverdue(long nowMillis) {
        return unverifiedFor(nowMillis).compareTo(OVERDUE) > 0;
    }
}
