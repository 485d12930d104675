package io.ashlar.replication.group.maintenance;

import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BaseBlocks;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * Copies one group's chunks of a volume from its base, and then reports to the job. It holds a turn
 * at the source while it runs, and gives it up while it waits for a retry. Owned by the group's
 * shard.
 */
final class FillPass {
    private static final int PIECE_BLOCKS = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;
    private static final long RETRY_NANOS = 3_000_000_000L;

    /** Beyond this many damaged ranges, the pass waits until some are overwritten or readable. */
    private static final int DAMAGED_MAX = 4096;

    /** Requests to a repository are charged, and lost data rarely returns. */
    private static final int DAMAGED_BACKOFF_MAX = 7;

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final BaseBlocks bases;
    private final long job;
    private final VolumeRecord volume;
    private final ExternalBase base;
    private final Deque<BlockRange> pieces = new ArrayDeque<>();
    private final List<BlockRange> damaged = new ArrayList<>();

    /** The next chunk to be cut into pieces. */
    private long chunk;

    private int damagedRounds;
    private boolean hasTurn;
    private boolean isClosed;

    FillPass(
            PrimaryTerm primary,
            GroupContext group,
            BaseBlocks bases,
            long job,
            VolumeRecord volume,
            ExternalBase base) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.bases = bases;
        this.job = job;
        this.volume = volume;
        this.base = base;
        Pool pool = Objects.requireNonNull(group.view().pools().get(volume.pool()));
        this.chunk =
                pool.striping()
                        .withCount(group.groupCount())
                        .firstChunk(volume.base(), group.id().index());
    }

    FillPass start() {
        if (!isClosed) {
            environment
                    .fills()
                    .acquire(
                            base.source(),
                            group.shard(),
                            () -> {
                                hasTurn = true;
                                next();
                            });
        }
        return this;
    }

    void close() {
        isClosed = true;
        endTurn();
    }

    private void endTurn() {
        if (hasTurn) {
            hasTurn = false;
            environment.fills().release(base.source());
        }
    }

    private void retryLater() {
        retryAfter(RETRY_NANOS);
    }

    private void retryAfter(long nanos) {
        endTurn();
        group.shard().schedule(nanos, this::start);
    }

    private void next() {
        if (isClosed) {
            endTurn();
            return;
        }
        if (pieces.isEmpty()
                && chunk * volume.chunkBytes() < base.bytes()
                && damaged.size() < DAMAGED_MAX) {
            cutChunk();
        }
        BlockRange piece = pieces.peekFirst();
        if (piece != null) {
            bases.own(volume, piece.chunk().index(), volume.layer(), own -> copy(piece, own));
        } else if (!damaged.isEmpty()) {
            pieces.addAll(damaged);
            damaged.clear();
            retryAfter(RETRY_NANOS * Math.min(++damagedRounds, DAMAGED_BACKOFF_MAX));
        } else {
            finish();
        }
    }

    private void cutChunk() {
        long bytes = Math.min(volume.chunkBytes(), base.bytes() - chunk * volume.chunkBytes());
        cut(
                new BlockRange(
                        volume.chunk(chunk), 0, (int) Math.ceilDiv(bytes, Sizes.BLOCK_BYTES)),
                PIECE_BLOCKS);
        chunk += group.groupCount();
    }

    private void cut(BlockRange range, int blocks) {
        for (int first = range.first(); first < range.end(); first += blocks) {
            pieces.add(new BlockRange(range.chunk(), first, Math.min(blocks, range.end() - first)));
        }
    }

    private void copy(BlockRange piece, BitSet own) {
        if (isClosed || own.nextClearBit(piece.first()) >= piece.end()) {
            pieces.removeFirst();
            next();
        } else if (!primary.hasHeadroom()) {
            retryLater();
        } else {
            bases.fetch(base, piece, false, result -> onFetched(piece, result));
        }
    }

    private void onFetched(BlockRange piece, ExternalImages.Result result) {
        if (isClosed) {
            return;
        }
        switch (result) {
            case ExternalImages.Data(var data) -> store(piece, data);
            case ExternalImages.Hole(long end) -> {
                pieces.removeFirst();
                pieces.removeIf(each ->
                        each.chunk().index() * volume.chunkBytes()
                                        + (long) each.end() * Sizes.BLOCK_BYTES
                                <= end);
                long skipped = Math.max(0, end / volume.chunkBytes() - chunk);
                chunk += Math.ceilDiv(skipped, group.groupCount()) * group.groupCount();
                next();
            }
            case ExternalImages.Damaged() -> {
                pieces.removeFirst();
                if (piece.count() > BaseBlocks.UNIT_BLOCKS) {
                    cut(piece, BaseBlocks.UNIT_BLOCKS);
                } else {
                    damaged.add(piece);
                }
                next();
            }
            case ExternalImages.Unavailable() -> retryLater();
        }
    }

    private void store(BlockRange piece, Payload data) {
        long began = environment.clock().nanos();
        bases.store(
                piece,
                data,
                isStored -> {
                    if (isStored) {
                        pieces.removeFirst();
                        environment.throttle(group.shard(), began, this::next);
                    } else {
                        retryLater();
                    }
                });
    }

    /**
     * A host's write that made a copy unnecessary may still be lost, unless it is committed and
     * fsynced.
     */
    private void finish() {
        endTurn();
        if (environment.rules().has(Rule.FILL_COMMITTED)) {
            primary.afterCommit(() -> group.finishJob(job));
        } else {
            group.finishJob(job);
        }
    }
}
