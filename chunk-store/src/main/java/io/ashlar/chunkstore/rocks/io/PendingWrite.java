package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.Unit;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Check;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.queue.Request;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A queued write batch.
 *
 * @param bytes an estimate of the disk space that it adds
 * @param blocks the number of blocks with data
 * @param frees whether it adds no data, so that a full device accepts it
 * @param maintenance set for a maintenance write, which has no ops
 * @param cached whether it may complete before it is durable
 */
public record PendingWrite(
        List<StoreOp> ops,
        int bytes,
        int blocks,
        boolean frees,
        @Nullable Maintenance maintenance,
        boolean cached,
        Executor executor,
        Consumer<WriteResult> done)
        implements Request {
    /** Moves blocks within the device, in a dedicated commit. */
    public interface Maintenance {
        /** Returns the most blocks that it writes. */
        int blocks();

        /** Runs on the write thread. */
        void addTo(Batch batch, ChunkWriter chunks, RocksStore store)
                throws RocksDBException, IOException;
    }

    /** An empty write, which only wakes the write thread. */
    public static final PendingWrite NOTHING =
            new PendingWrite(List.of(), 0, 0, true, null, true, Runnable::run, _ -> {});

    /** The limit of {@link StoreOp.PutState}. */
    static final int STATE_BYTES_MAX = 16 << 20;

    /** The maximum data and state in one batch: a few full chunks. */
    public static final int BATCH_BYTES_MAX = 64 << 20;

    /** A trim of this many blocks (1 MiB) frees enough to justify a compaction. */
    private static final int MUCH_BLOCKS = 256;

    /** An op's size, excluding data. */
    private static final int OP_BYTES = 128;

    /** The size of a change record's item in a batch. */
    private static final int CHANGE_BYTES = 64;

    /**
     * The most that a block adds to a journal record: its new page, and its previous page or
     * record.
     */
    private static final int BLOCK_RECORD_BYTES = 64;

    /** The maximum size of a chunk's layer bitmap in a batch. */
    private static final int COVER_BYTES = OP_BYTES + ChunkReader.BLOCKS_MAX / Byte.SIZE;

    /**
     * Validates the ops, and verifies the data against its checksums, so that data corrupted in
     * transit is never written.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    public static PendingWrite of(
            List<StoreOp> ops, boolean cached, Executor executor, Consumer<WriteResult> done) {
        Check.argument(!ops.isEmpty(), "a batch without ops");
        List<StoreOp> copy = List.copyOf(ops);
        PgId pg = copy.getFirst().pg();
        long bytes = 0;
        int blocks = 0;
        boolean frees = true;
        for (StoreOp op : copy) {
            Check.argument(op.pg().equals(pg), "one batch for %s and %s", pg, op.pg());
            bytes += OP_BYTES + contentBytes(op);
            frees &= !addsContents(op);
            blocks += blocksOf(op);
            Check.argument(
                    copy.size() == 1 || !(op instanceof StoreOp.DropGroup),
                    "a group is dropped beside other changes");
        }
        Check.argument(bytes <= BATCH_BYTES_MAX, "a batch of %s bytes", bytes);
        return new PendingWrite(copy, (int) bytes, blocks, frees, null, cached, executor, done);
    }

    public static PendingWrite of(
            Maintenance maintenance, boolean cached, Consumer<WriteResult> done) {
        int blocks = maintenance.blocks();
        return new PendingWrite(
                List.of(),
                blocks * Sizes.BLOCK_BYTES,
                blocks,
                false,
                maintenance,
                cached,
                Runnable::run,
                done);
    }

    private static long contentBytes(StoreOp op) {
        return switch (op) {
            case StoreOp.Append(_, _, LogEntry entry, Blocks blocks) -> {
                checkEntry(entry);
                if (entry.kind().hasBlocks()) {
                    yield checkedBytes(entry.range(), blocks);
                }
                Check.argument(
                        blocks.count() == 0, "%s with %s blocks", entry.kind(), blocks.count());
                boolean isHide = entry.kind() == LogEntry.Kind.HIDE;
                yield isHide ? (long) entry.range().count() * OP_BYTES : 0;
            }
            case StoreOp.Copy(_, _, BlockRange range, Blocks blocks) -> checkedBytes(range, blocks);
            case StoreOp.Lose(_, _, BlockRange range) -> {
                checkRange(range);
                yield (long) range.count() * OP_BYTES;
            }
            case StoreOp.ReplaceLog(_, List<LogEntry> entries) -> {
                entries.forEach(PendingWrite::checkEntry);
                yield (long) entries.size() * OP_BYTES;
            }
            case StoreOp.PutState(_, var state) -> {
                Check.argument(
                        state.length() <= STATE_BYTES_MAX, "state of %s bytes", state.length());
                yield state.length();
            }
            case StoreOp.TrimLog(_, long through) -> {
                Check.argument(through >= 0, "trim of the log through %s", through);
                yield 0;
            }
            case StoreOp.PutLayout put -> put.layout().length();
            case StoreOp.NoteChanges note -> (long) note.ranges().size() * CHANGE_BYTES;
            case StoreOp.PutHistory put -> put.history().length();
            case StoreOp.Committed _,
                    StoreOp.Erase _,
                    StoreOp.ForgetChanges _,
                    StoreOp.DropGroup _ ->
                    0;
        };
    }

    private static void checkEntry(LogEntry entry) {
        Check.argument(
                entry.epoch() >= 0 && entry.sequence() >= 0,
                "log entry %s.%s",
                entry.epoch(),
                entry.sequence());
        checkRange(entry.range());
    }

    public static void checkRange(BlockRange range) {
        Check.argument(
                range.count() <= ChunkReader.BLOCKS_MAX
                        && range.first() <= ChunkReader.BLOCKS_MAX - range.count(),
                "%s is beyond the largest chunk",
                range);
    }

    private static long checkedBytes(BlockRange range, Blocks blocks) {
        checkRange(range);
        Check.argument(blocks.count() == range.count(), "%s blocks for %s", blocks.count(), range);
        int bad = blocks.firstUnverifiedMismatch();
        Check.argument(bad < 0, "block %s of %s does not match its checksum", bad, range);
        return blocks.data().length();
    }

    private static boolean addsContents(StoreOp op) {
        return op instanceof StoreOp.Copy
                || (op instanceof StoreOp.Append append && append.entry().kind().hasBlocks());
    }

    private static int blocksOf(StoreOp op) {
        return switch (op) {
            case StoreOp.Append append -> append.blocks().count();
            case StoreOp.Copy copy -> copy.blocks().count();
            default -> 0;
        };
    }

    @Override
    public @Nullable VolumeId volume() {
        for (StoreOp op : ops) {
            switch (op) {
                case StoreOp.Append append -> {
                    return append.entry().range().chunk().volume();
                }
                case StoreOp.Copy copy -> {
                    return copy.range().chunk().volume();
                }
                default -> {
                    // not specific to a volume
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable PgId group() {
        return ops.isEmpty() ? null : ops.getFirst().pg();
    }

    @Override
    public @Nullable BlockRange range() {
        return null;
    }

    /** Returns an upper bound on its size in a journal record, excluding compressed blocks. */
    long indexBytesMax() {
        long total = maintenance == null ? 0 : OP_BYTES + indexBytesMax(blocks);
        for (StoreOp op : ops) {
            total += OP_BYTES;
            total +=
                    switch (op) {
                        case StoreOp.Append(_, _, LogEntry entry, _) ->
                                entryBytes(entry) + indexBytesMax(entry.range().count());
                        case StoreOp.Copy copy -> indexBytesMax(copy.range().count());
                        case StoreOp.Lose lose -> indexBytesMax(lose.range().count());
                        case StoreOp.ReplaceLog replace ->
                                replace.entries().stream()
                                        .mapToLong(PendingWrite::entryBytes)
                                        .sum();
                        case StoreOp.PutState put -> put.state().length();
                        case StoreOp.PutLayout put -> put.layout().length();
                        case StoreOp.Erase _ -> indexBytesMax(ChunkReader.BLOCKS_MAX);
                        case StoreOp.NoteChanges note -> (long) note.ranges().size() * CHANGE_BYTES;
                        case StoreOp.PutHistory put -> put.history().length();
                        case StoreOp.Committed _,
                                StoreOp.TrimLog _,
                                StoreOp.ForgetChanges _,
                                StoreOp.DropGroup _ ->
                                0;
                    };
        }
        return total;
    }

    private static long indexBytesMax(int blocks) {
        long units = blocks / Unit.BLOCKS + 2L;
        return COVER_BYTES + units * ChunkWriter.UNIT_BYTES + (long) blocks * BLOCK_RECORD_BYTES;
    }

    private static long entryBytes(LogEntry entry) {
        return OP_BYTES + (long) entry.marks().size() * CompareMark.BYTES;
    }

    /** Whether it drops the group, in which case it has no other op. */
    boolean drops() {
        return !ops.isEmpty() && ops.getFirst() instanceof StoreOp.DropGroup;
    }

    /** Whether it needs a dedicated commit. */
    boolean isAlone() {
        return maintenance != null || drops();
    }

    /** Whether it adds to the group's log. */
    boolean appends() {
        for (StoreOp op : ops) {
            if (op instanceof StoreOp.Append) {
                return true;
            }
        }
        return false;
    }

    /** Whether it rewrites a stripe map, which precedes the deletion of encoded data. */
    boolean rewritesStripeMap() {
        return !ops.isEmpty()
                && ops.getFirst() instanceof StoreOp.Append append
                && append.entry().range().chunk().isStripeMap();
    }

    /** Whether it is likely to leave much garbage on the disk. */
    boolean removesMuch() {
        for (StoreOp op : ops) {
            if (op instanceof StoreOp.DropGroup
                    || op instanceof StoreOp.Erase
                    || (op instanceof StoreOp.Append append
                            && append.entry().kind() == LogEntry.Kind.TRIM
                            && append.entry().range().count() >= MUCH_BLOCKS)) {
                return true;
            }
        }
        return false;
    }

    public void complete(WriteResult result) {
        executor.execute(() -> done.accept(result));
    }
}
