package io.ashlar.common.queue;

import io.ashlar.common.BlockRange;
import org.jspecify.annotations.Nullable;

/** The scheduler's view of a request. */
public interface Request {
    /**
     * Returns its volume, or what else takes turns like one. Null for background I/O, which shares
     * one queue.
     */
    @Nullable Object volume();

    /** Requests with equal groups, such as the writes of a placement group, keep their order. */
    @Nullable Object group();

    /** Returns its approximate size. */
    int bytes();

    /** Returns its range if it can be merged with adjacent reads, or null. */
    @Nullable BlockRange range();
}
