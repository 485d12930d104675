package io.ashlar.chunkstore.rocks.index;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.common.PgId;
import java.util.List;

/**
 * Adds changes of the groups' logs and commit points to a commit's batch. Owned by the write
 * thread.
 */
public interface LogWriter {
    void append(Batch batch, PgId pg, LogEntry entry);

    void replaceLog(Batch batch, PgId pg, List<LogEntry> entries);

    void trimLog(Batch batch, PgId pg, long throughSequence);

    void putCommitted(Batch batch, PgId pg, long sequence);

    /** Deletes the group's log, commit point, state and layout. */
    void drop(Batch batch, PgId pg);
}
