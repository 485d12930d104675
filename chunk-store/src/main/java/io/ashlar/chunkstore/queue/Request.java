package io.ashlar.chunkstore.queue;

import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import org.jspecify.annotations.Nullable;

/** The scheduler's view of a request. */
public interface Request {
    /**
     * Returns its volume, for round-robin scheduling. Null for background I/O, which shares one
     * queue.
     */
    @Nullable VolumeId volume();

    /** Returns the group whose writes must stay in order, or null. */
    @Nullable PgId group();

    /** Returns its approximate size. */
    int bytes();

    /** Returns its range if it can be merged with adjacent reads, or null. */
    @Nullable BlockRange range();
}
