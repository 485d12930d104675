package io.ashlar.benchmarks.tools;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import java.util.ArrayList;
import java.util.List;

/** Numbers the writes of one pool's groups, and trims their logs, as a node does. */
public final class GroupLogs {
    private static final int LOG_KEPT = 1536;
    private static final int TRIM_INTERVAL = 512;

    private final long[] sequences;

    public GroupLogs(int groups) {
        this.sequences = new long[groups];
    }

    /** Returns the device's batch for a group's next write. */
    public List<StoreOp> append(PgId pg, BlockRange range, Blocks contents) {
        long sequence = ++sequences[pg.index()];
        LogEntry entry = new LogEntry(1, sequence, LogEntry.Kind.WRITE, range);
        List<StoreOp> ops = new ArrayList<>(3);
        ops.add(new StoreOp.Append(pg, entry, contents));
        ops.add(new StoreOp.Committed(pg, sequence - 1));
        if (sequence > LOG_KEPT && sequence % TRIM_INTERVAL == 0) {
            ops.add(new StoreOp.TrimLog(pg, sequence - LOG_KEPT));
        }
        return ops;
    }
}
