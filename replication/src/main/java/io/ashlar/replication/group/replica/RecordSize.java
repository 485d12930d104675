package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.replication.group.shared.ChangeBudget;
import java.util.List;
import java.util.function.Supplier;

/**
 * The size of a {@link ChangeRecord}, and what its device's budget allows it (docs/dev/protocol.md,
 * "Budget of change records"). A repeated range takes no space, so the record is counted before it
 * is restricted. Owned by the group's shard.
 */
final class RecordSize {
    /** The blocks to which new ranges are aligned in each third of the budget. */
    private static final int[] GRAIN_BLOCKS = {1, 16, 256};

    /** Counts begin at this part of the budget, before the first restriction. */
    private static final int COUNTED_PART = 4;

    /** A record is counted again when it may have grown by this part. */
    private static final int GROWTH_PART = 8;

    private final PgId pg;
    private final ChunkDevice device;
    private final ChangeBudget budget;
    private final Supplier<ChangeCursor> cursors;

    private long counted;
    private long noted;
    private int grainBlocks = 1;
    private boolean isCounting;
    private long resets;

    /** Runs when a count has progressed. */
    private final Runnable onCounted;

    RecordSize(
            PgId pg,
            ChunkDevice device,
            ChangeBudget budget,
            Supplier<ChangeCursor> cursors,
            Runnable onCounted) {
        this.pg = pg;
        this.device = device;
        this.budget = budget;
        this.cursors = cursors;
        this.onCounted = onCounted;
    }

    /** Resets the count to an upper bound on the number of the record's ranges. */
    void reset(long ranges) {
        counted = 0;
        noted = ranges;
        isCounting = false;
        resets++;
        var _ = budget.update(pg, device.id(), counted, noted);
    }

    /** An upper bound on the record's ranges. */
    long ranges() {
        return noted;
    }

    void onNoted(int ranges) {
        noted += ranges;
    }

    /** The range that the record gets for this one. It may reach beyond the end of the chunk. */
    BlockRange widen(BlockRange range) {
        int first = range.first() / grainBlocks * grainBlocks;
        int end = Math.ceilDiv(range.end(), grainBlocks) * grainBlocks;
        return new BlockRange(range.chunk(), first, end - first);
    }

    /**
     * Adapts the grain to the budget, and starts a count if one is due.
     *
     * @return false if the record must be deleted. The largest ones of a device go first
     */
    boolean fits() {
        long limit = budget.limit(device.space(), device.indexSpace());
        ChangeBudget.Usage total = budget.update(pg, device.id(), counted, noted);
        long third = GRAIN_BLOCKS.length * total.counted() / (limit + 1);
        grainBlocks = GRAIN_BLOCKS[(int) Math.min(third, GRAIN_BLOCKS.length - 1)];
        if (total.counted() > limit && counted * total.records() >= total.counted()) {
            return false;
        }
        if (!isCounting
                && total.noted() > limit / COUNTED_PART
                && noted - counted > counted / GROWTH_PART) {
            isCounting = true;
            new Count().next();
        }
        return true;
    }

    private final class Count {
        private final ChangeCursor cursor = cursors.get();
        private final long resetsBefore = resets;
        private final long notedBefore = noted;
        private long ranges;

        void next() {
            cursor.next(this::onPage);
        }

        private void onPage(List<ChangedRange> page) {
            if (resets != resetsBefore) {
                return;
            }
            ranges += page.size();
            counted = Math.max(counted, ranges);
            if (cursor.isAtEnd()) {
                isCounting = false;
                noted += ranges - notedBefore;
            } else {
                next();
            }
            onCounted.run();
        }
    }
}
