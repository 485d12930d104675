package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Payload;
import java.util.List;

/**
 * One change to a store. A list of them is applied atomically.
 *
 * <p>An op's {@code home} is the group under whose id the chunks are stored and read. It differs
 * from {@code pg} for a group that was split off another on this device (ADR 32).
 */
public sealed interface StoreOp {
    PgId pg();

    default PgId home() {
        return pg();
    }

    /**
     * Appends an entry to the group's log and applies it to the chunks.
     *
     * @param blocks the new contents of the entry's range, possibly including {@link Blocks#ABSENT}
     *     blocks; empty for a TRIM or HIDE
     */
    record Append(PgId pg, PgId home, LogEntry entry, Blocks blocks) implements StoreOp {
        public Append(PgId pg, LogEntry entry, Blocks blocks) {
            this(pg, pg, entry, blocks);
        }
    }

    /**
     * Writes blocks without a log entry, for a learner. In a volume's first layer, zero blocks are
     * stored as trimmed.
     */
    record Copy(PgId pg, PgId home, BlockRange range, Blocks blocks) implements StoreOp {
        public Copy(PgId pg, BlockRange range, Blocks blocks) {
            this(pg, pg, range, blocks);
        }
    }

    /**
     * Marks blocks as lost, for a learner, because no member has them intact. They read as corrupt
     * until they are written or trimmed.
     */
    record Lose(PgId pg, PgId home, BlockRange range) implements StoreOp {
        public Lose(PgId pg, BlockRange range) {
            this(pg, pg, range);
        }
    }

    /** Deletes one layer of a chunk, without a log entry. */
    record Erase(PgId pg, PgId home, ChunkId chunk) implements StoreOp {}

    /** Stores the commit point. */
    record Committed(PgId pg, long sequence) implements StoreOp {}

    /** Replaces the log, without changing any data. */
    record ReplaceLog(PgId pg, List<LogEntry> entries) implements StoreOp {}

    /** Truncates the log up to and including a sequence number. */
    record TrimLog(PgId pg, long throughSequence) implements StoreOp {}

    /** Stores the placement group's opaque persistent state, of at most 16 MiB. */
    record PutState(PgId pg, Payload state) implements StoreOp {}

    /** Stores the group's opaque layout record, which {@link ChunkDevice#layouts} returns. */
    record PutLayout(PgId pg, Payload layout) implements StoreOp {}

    /**
     * Adds ranges to the group's change record. A range's sequence number is the higher of two: the
     * one last added as a copy, and the one last added otherwise. So the device need not read.
     *
     * @param isCopy whether the ranges come from another replica's record
     */
    record NoteChanges(PgId pg, List<ChangedRange> ranges, boolean isCopy) implements StoreOp {}

    /** Stores the opaque description of the entries that the change record covers. */
    record PutHistory(PgId pg, Payload history) implements StoreOp {}

    /** Deletes the group's change record and its history. */
    record ForgetChanges(PgId pg) implements StoreOp {}

    /** Deletes all that the group has stored. Must be alone in its batch. */
    record DropGroup(PgId pg) implements StoreOp {}
}
