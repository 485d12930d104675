package io.ashlar.chunkstore;

import io.ashlar.common.data.Payload;
import java.util.List;

/**
 * A placement group's metadata on a device.
 *
 * @param log the entries, in order
 * @param committed the stored commit point, or 0
 * @param state the last {@link StoreOp.PutState} value, or empty
 */
public record GroupContents(List<LogEntry> log, long committed, Payload state) {
    public static final GroupContents EMPTY = new GroupContents(List.of(), 0, Payload.EMPTY);
}
