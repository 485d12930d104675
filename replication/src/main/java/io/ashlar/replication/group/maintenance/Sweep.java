package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Frees a group's chunks of volumes that were deleted or moved to another pool. Owned by the
 * group's shard.
 */
public final class Sweep implements MaintenanceTask {
    private static final int PAGE = 256;

    private final PgId pg;
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final Replica replica;
    private final RangeLock gate;

    public Sweep(PrimaryTerm primary, GroupContext group, Replica replica, RangeLock gate) {
        this.pg = group.id();
        this.primary = primary;
        this.group = group;
        this.replica = replica;
        this.gate = gate;
    }

    /** Trims such chunks with ordinary log entries. */
    @Override
    public void onServing() {
        after(Optional.empty());
    }

    /** Sweeps again when a volume may have been removed. */
    @Override
    public void onView(ControlState former) {
        ControlState newer = group.view();
        boolean haveGone =
                newer.volumes().size() < former.volumes().size()
                        || newer.nextVolumeId() != former.nextVolumeId()
                        || haveMoved(former, newer)
                        || former.recovery().isOpen() != newer.recovery().isOpen();
        if (haveGone && primary.isServing()) {
            after(Optional.empty());
        }
    }

    /** Whether a pool move has completed or been aborted. */
    private static boolean haveMoved(ControlState former, ControlState newer) {
        return (newer.jobs() != former.jobs() || newer.volumes() != former.volumes())
                && !PoolMoves.inProgress(newer).containsAll(PoolMoves.inProgress(former));
    }

    private void after(Optional<ChunkId> after) {
        if (primary.isClosed() || group.view().recovery().isOpen()) {
            return;
        }
        replica.device()
                .chunks(
                        pg,
                        after,
                        PAGE,
                        group.shard(),
                        chunks -> {
                            if (!primary.isServing()) {
                                return;
                            }
                            List<ChunkId> foreign =
                                    chunks.stream()
                                            .filter(chunk -> group.isForeign(chunk.volume()))
                                            .toList();
                            if (!foreign.isEmpty()) {
                                // A just-flattened clone may still be reading from its origin.
                                primary.afterReads(() -> trim(foreign));
                            }
                            if (chunks.size() == PAGE) {
                                after(Optional.of(chunks.getLast()));
                            }
                        });
    }

    private void trim(List<ChunkId> foreign) {
        for (ChunkId chunk : foreign) {
            trimWhole(chunk, () -> group.isForeign(chunk.volume()), _ -> {});
        }
    }

    /**
     * Trims a whole chunk.
     *
     * @param isWanted checked again once the chunk is locked
     */
    void trimWhole(ChunkId chunk, BooleanSupplier isWanted, Consumer<PgReply> done) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        int bytes = volume == null ? Sizes.CHUNK_BYTES_MAX : volume.chunkBytes();
        BlockRange all = new BlockRange(chunk, 0, bytes / Sizes.BLOCK_BYTES);
        gate.acquire(
                all,
                () -> {
                    if (!primary.isClosed() && isWanted.getAsBoolean()) {
                        primary.append(
                                LogEntry.Kind.TRIM, all, Blocks.checksummed(Payload.EMPTY), done);
                    }
                    gate.release(all);
                });
    }
}
