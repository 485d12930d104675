package io.ashlar.replication;

import io.ashlar.common.ChunkId;
import java.util.Optional;

/**
 * What earlier primaries have scrubbed of a group. Times are ages, in nanoseconds.
 *
 * @param knownNanos since the group's history began
 * @param sinceLightNanos since any pass last succeeded; -1 if none has
 * @param sinceDeepNanos since a deep pass last succeeded; -1 if none has
 * @param lightPasses selects the sample of the next light pass
 * @param deepCursor the last chunk that an unfinished deep pass has compared
 */
public record ScrubHistory(
        long knownNanos,
        long sinceLightNanos,
        long sinceDeepNanos,
        int lightPasses,
        Optional<ChunkId> deepCursor) {}
