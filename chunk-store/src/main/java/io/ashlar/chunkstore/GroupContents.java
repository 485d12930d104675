package io.ashlar.chunkstore;

import io.ashlar.common.data.Payload;
import java.util.List;

/**
 * A placement group's metadata on a device.
 *
 * @param log the entries, in order
 * @param committed the stored commit point, or 0
 * @param state the last {@link StoreOp.PutState} value, or empty
 * @param history the last {@link StoreOp.PutHistory} value, or empty
 */
public record GroupContents(List<LogEntry> log, long committed, Payload state, Payload history) {
    public static final GroupContents EMPTY = new GroupContents(List.of(), 0, Payload.EMPTY);

    /** The contents of a group without a change record. */
    public GroupContents(List<LogEntry> log, long committed, Payload state) {
        this(log, committed, state, Payload.EMPTY);
    }
}
