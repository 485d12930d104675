package io.ashlar.replication.group.catchup;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.group.replica.ChangeCursor;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.wire.CatchUpProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the blocks that a learner has missed in the known sections of its progress, from the log
 * and the change record. It reads no data. Owned by the group's shard.
 */
final class MissedBlocks implements PieceSource {
    private final GroupContext group;
    private final CatchUpProgress progress;
    private final long firstSequence;
    private final int blocksMax;

    /** Null if the log is sufficient. */
    private final @Nullable ChangeCursor cursor;

    /** The chunks of the log, and the last one of the record's previous page. */
    private final TreeMap<ChunkId, BitSet> found = new TreeMap<>();

    /**
     * @param log the primary's, at the start of the catch-up
     * @param firstSequence the first entry that the learner receives
     */
    MissedBlocks(GroupContext group, HistoryMatch match, List<LogEntry> log, long firstSequence) {
        this.group = group;
        this.progress = match.progress();
        this.firstSequence = firstSequence;
        this.blocksMax = group.environment().settings().copyBytes() / Sizes.BLOCK_BYTES;
        this.cursor =
                progress.isCoveredBy(log)
                        ? null
                        : progress.olderThan(log)
                                .map(group.replica().changes()::cursor)
                                .orElse(null);
        match.dirty().forEach(this::add);
        for (LogEntry entry : log) {
            if (entry.kind() != LogEntry.Kind.FORCE) {
                addIfMissed(entry.range(), entry.sequence());
            }
        }
    }

    private void addIfMissed(BlockRange range, long sequence) {
        if (sequence > progress.sequenceOf(range.chunk()) && sequence < firstSequence) {
            add(range);
        }
    }

    /**
     * The learner has received a later entry's own blocks, but not the others of a widened range.
     */
    private void addRecorded(ChangedRange change) {
        BlockRange range = change.range();
        long sequence =
                group.replica().changes().hasWidenedSince(firstSequence)
                        ? Math.min(change.sequence(), firstSequence - 1)
                        : change.sequence();
        VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
        int end =
                volume == null || range.chunk().isStripeMap()
                        ? range.end()
                        : Math.min(range.end(), volume.chunkBytes() / Sizes.BLOCK_BYTES);
        addIfMissed(new BlockRange(range.chunk(), range.first(), end - range.first()), sequence);
    }

    /** After a split, the log and the record also name the chunks of other groups. */
    private void add(BlockRange range) {
        ChunkId chunk = range.chunk();
        if (progress.sequenceOf(chunk) != CatchUpProgress.UNKNOWN && group.isOwn(chunk.index())) {
            found.computeIfAbsent(chunk, _ -> new BitSet()).set(range.first(), range.end());
        }
    }

    @Override
    public void next(Consumer<Page> done) {
        if (cursor == null) {
            done.accept(takeBefore(Optional.empty()));
            return;
        }
        cursor.next(page -> {
            page.forEach(this::addRecorded);
            done.accept(
                    takeBefore(
                            cursor.isAtEnd()
                                    ? Optional.empty()
                                    : Optional.of(page.getLast().range().chunk())
                                            .filter(chunk ->
                                                    progress.sequenceOf(chunk)
                                                            != CatchUpProgress.UNKNOWN)));
        });
    }

    private Page takeBefore(Optional<ChunkId> next) {
        SortedMap<ChunkId, BitSet> complete = next.isPresent() ? found.headMap(next.get()) : found;
        List<Piece> pieces = new ArrayList<>();
        complete.forEach((chunk, blocks) -> {
            // Many blocks may have been trimmed, as when a snapshot or volume is deleted.
            if (blocks.cardinality() > blocksMax) {
                pieces.add(
                        Piece.eraseOrCopy(chunk, blocks, blocks.cardinality() * Sizes.BLOCK_BYTES));
            } else {
                pieces.addAll(Piece.copies(chunk, blocks, blocksMax));
            }
        });
        complete.clear();
        return new Page(pieces, next);
    }
}
