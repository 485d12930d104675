package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.VolumeChanges;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frees a group's chunks of volumes that were deleted or moved to another pool. Owned by the
 * group's shard.
 */
public final class Sweep implements MaintenanceTask {
    private static final int PAGE = 256;

    /** Hosts' writes queue behind the trims of all groups on a device. */
    private static final int TRIMS_IN_FLIGHT_MAX = 4;

    private final PgId pg;
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final Replica replica;
    private final RangeLock gate;
    private final StripeMaps maps;

    /** The volumes whose chunks are to be checked, unless all are. */
    private final NavigableSet<VolumeId> due = new TreeSet<>();

    /** The chunk sizes of deleted volumes, until they are swept. A trim costs by its range. */
    private final Map<VolumeId, Integer> formerChunkBytes = new TreeMap<>();

    private boolean isAllDue;
    private boolean isRunning;

    public Sweep(PrimaryTerm primary, GroupContext group, RangeLock gate, StripeMaps maps) {
        this.maps = maps;
        this.pg = group.id();
        this.primary = primary;
        this.group = group;
        this.replica = group.replica();
        this.gate = gate;
    }

    /** Trims such chunks with ordinary log entries. */
    @Override
    public void onServing() {
        isAllDue = true;
        next();
    }

    @Override
    public void onView(ControlState former) {
        VolumeChanges changes = group.changesSince(former);
        isAllDue |=
                changes.isIncomplete()
                        || former.recovery().isOpen() != group.view().recovery().isOpen();
        due.addAll(changes.departed());
        for (VolumeId id : changes.departed()) {
            VolumeRecord volume = former.volumes().get(id);
            if (volume != null) {
                formerChunkBytes.put(id, volume.chunkBytes());
            }
        }
        next();
    }

    private void next() {
        if (isRunning || !isAllowed()) {
            return;
        }
        if (isAllDue) {
            isAllDue = false;
            due.clear();
            isRunning = true;
            list(Optional.empty(), null);
        } else if (!due.isEmpty()) {
            VolumeId volume = due.removeFirst();
            isRunning = true;
            // The device does not list the chunks of writes that it has not stored yet.
            List<ChunkId> pending =
                    primary.uncommittedRanges().stream()
                            .map(BlockRange::chunk)
                            .filter(chunk ->
                                    chunk.volume().equals(volume) && group.isForeign(volume))
                            .distinct()
                            .toList();
            trim(pending, () -> list(ChunkId.before(volume, 0), volume));
        } else {
            formerChunkBytes.clear();
        }
    }

    private boolean isAllowed() {
        return primary.isServing() && !group.view().recovery().isOpen();
    }

    /**
     * @param only the volume whose chunks end the pass; null to list the whole group
     */
    private void list(Optional<ChunkId> after, @Nullable VolumeId only) {
        // Most groups have nothing of a small volume, which one chunk shows.
        int size = only != null && after.equals(ChunkId.before(only, 0)) ? 1 : PAGE;
        replica.device()
                .chunks(
                        pg,
                        after,
                        size,
                        group.shard(),
                        chunks -> {
                            boolean hasMore =
                                    chunks.size() == size
                                            && (only == null
                                                    || chunks.getLast().volume().equals(only));
                            trim(
                                    chunks.stream()
                                            .filter(chunk -> group.isForeign(chunk.volume()))
                                            .toList(),
                                    () -> {
                                        if (hasMore && isAllowed()) {
                                            list(Optional.of(chunks.getLast()), only);
                                        } else {
                                            isRunning = false;
                                            next();
                                        }
                                    });
                        });
    }

    /** Continues when the trims are committed, so that a large volume does not flood the log. */
    private void trim(List<ChunkId> foreign, Runnable then) {
        if (foreign.isEmpty() || !isAllowed()) {
            then.run();
            return;
        }
        List<ChunkId> first = foreign.subList(0, Math.min(foreign.size(), TRIMS_IN_FLIGHT_MAX));
        int[] left = {first.size()};
        Runnable onTrimmed =
                () -> {
                    if (--left[0] == 0) {
                        trim(foreign.subList(first.size(), foreign.size()), then);
                    }
                };
        // A just-flattened clone may still be reading from its origin, here or on a secondary.
        Runnable trimAll = () -> first.forEach(chunk -> trimIfForeign(chunk, onTrimmed));
        primary.afterOlderLeases(() -> primary.afterReads(trimAll));
    }

    private void trimIfForeign(ChunkId chunk, Runnable then) {
        trimWhole(
                chunk,
                () -> {
                    boolean isForeign = group.isForeign(chunk.volume());
                    if (!isForeign) {
                        then.run();
                    }
                    return isForeign;
                },
                _ -> then.run());
    }

    /**
     * Trims a whole chunk.
     *
     * @param isWanted checked again once the chunk is locked
     */
    void trimWhole(ChunkId chunk, BooleanSupplier isWanted, Consumer<PgReply> done) {
        if (chunk.isStripeMap()) {
            deleteStripes(chunk, isWanted, done);
            return;
        }
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        int bytes =
                volume == null
                        ? formerChunkBytes.getOrDefault(chunk.volume(), Sizes.CHUNK_BYTES_MAX)
                        : volume.chunkBytes();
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

    private void deleteStripes(ChunkId id, BooleanSupplier isWanted, Consumer<PgReply> done) {
        maps.lock(
                id.volume(),
                id.index(),
                unlock ->
                        maps.lookUp(
                                id.volume(),
                                id.index(),
                                found -> {
                                    Consumer<Boolean> end =
                                            isTrimmed -> {
                                                unlock.run();
                                                if (isTrimmed) {
                                                    done.accept(PgReply.DONE);
                                                }
                                            };
                                    if (found.mapBlocks() == 0) {
                                        end.accept(true);
                                    } else {
                                        maps.replace(found, StripeMap.EMPTY, isWanted, end);
                                    }
                                }));
    }
}
