package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Crc32c;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.Payload;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.LayerGarbage;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Frees blocks that only deleted snapshots referenced (docs/protocol.md, "Reclaim"). It works chunk
 * by chunk with ordinary log entries, throttled while host I/O is waiting. A volume is scanned at
 * the start of a term, when its layers change, and periodically, since later overwrites can leave
 * further blocks unreferenced. Taking a snapshot creates no garbage and triggers no scan. Owned by
 * the group's shard.
 */
public final class Reclaim implements MaintenanceTask {
    /** Interval between periodic scans of layered volumes. */
    private static final long SCAN_INTERVAL_NANOS = 3_600_000_000_000L;

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate;

    /** Volumes waiting to be scanned. */
    private final NavigableSet<VolumeId> due = new TreeSet<>();

    private @Nullable VolumeId volume;
    private VolumeId last = new VolumeId(Long.MAX_VALUE);

    /** Cached readers of one volume, and the volume table they were computed from. */
    private List<List<LayerSpan>> readers = List.of();

    private @Nullable VolumeId readersOf;
    private @Nullable SortedMap<VolumeId, VolumeRecord> readersAt;
    private long begunNanos;

    public Reclaim(
            PrimaryTerm primary,
            GroupContext group,
            GroupEnvironment environment,
            Replica replica,
            RangeLock gate) {
        this.primary = primary;
        this.group = group;
        this.environment = environment;
        this.replica = replica;
        this.gate = gate;
    }

    @Override
    public void onServing() {
        begunNanos = environment.clock().nanos();
        for (VolumeRecord each : group.view().volumes().values()) {
            if (isLayered(each)) {
                due.add(each.id());
            }
        }
        next();
    }

    @Override
    public void onView(ControlState former) {
        if (former.recovery().isOpen() && !group.view().recovery().isOpen()) {
            onServing();
        }
        due.addAll(group.changesSince(former).relayered());
        next();
    }

    @Override
    public void onTick(long nowNanos) {
        if (nowNanos - begunNanos >= SCAN_INTERVAL_NANOS) {
            onServing();
        }
    }

    /**
     * Whether the volume has layers here. A volume that is moving in from another pool is excluded:
     * its layers are laid out for future readers.
     */
    private boolean isLayered(VolumeRecord volume) {
        return volume.layer() != ChunkId.FIRST_LAYER && volume.pool() == group.id().pool();
    }

    private void next() {
        if (group.view().recovery().isOpen()) {
            return; // the recovered state may not list every reader
        }
        while (volume == null && !due.isEmpty() && primary.isServing()) {
            // In turns, so that a volume that keeps changing does not starve the others.
            VolumeId first = Objects.requireNonNullElse(due.higher(last), due.first());
            due.remove(first);
            last = first;
            VolumeRecord record = group.view().volumes().get(first);
            if (record != null && isLayered(record)) {
                volume = first;
                replica.device()
                        .chunks(
                                group.id(),
                                ChunkId.before(first, 0),
                                1,
                                group.shard(),
                                found -> scan(first, found));
            }
        }
    }

    /**
     * @param found the group's first chunk of this volume or a later one
     */
    private void scan(VolumeId id, List<ChunkId> found) {
        if (found.isEmpty() || !found.getFirst().volume().equals(id)) {
            (found.isEmpty() ? due.tailSet(id) : due.subSet(id, found.getFirst().volume())).clear();
            end();
            return;
        }
        new ChunkWalk(
                        group,
                        replica,
                        id,
                        primary::isServing, // the next term starts over
                        (index, then) -> visit(id, index, then),
                        this::end)
                .begin();
    }

    private void end() {
        volume = null;
        next();
    }

    private void visit(VolumeId of, long index, Runnable then) {
        replica.device()
                .layers(
                        group.id(),
                        of,
                        index,
                        group.shard(),
                        chunk -> {
                            Deque<BlockRange> garbage = garbage(of, index, chunk);
                            if (garbage.isEmpty()) {
                                then.run();
                            } else {
                                primary.afterReads(() -> trim(garbage, then));
                            }
                        });
    }

    private Deque<BlockRange> garbage(VolumeId of, long index, ChunkLayers chunk) {
        Deque<BlockRange> ranges = new ArrayDeque<>();
        VolumeRecord record = group.view().volumes().get(of);
        if (record == null || !isLayered(record) || !primary.isServing()) {
            return ranges; // Sweep frees deleted volumes
        }
        int blocks = record.chunkBytes() / Sizes.BLOCK_BYTES;
        LayerGarbage.of(of, index, blocks, chunk, readers(record))
                .forEach((layer, unseen) -> {
                    if (layer < record.layer()) {
                        addRuns(new ChunkId(of, layer, index), unseen, ranges);
                    }
                });
        return ranges;
    }

    private List<List<LayerSpan>> readers(VolumeRecord record) {
        if (!environment.rules().has(Rule.RECLAIM_UNSEEN)) {
            return List.of(record.layers().layers(record.id()));
        }
        if (readersAt != group.view().volumes() || !record.id().equals(readersOf)) {
            readersAt = group.view().volumes();
            readersOf = record.id();
            readers = group.view().readersOf(record.id());
        }
        return readers;
    }

    private static void addRuns(ChunkId chunk, BitSet blocks, Deque<BlockRange> ranges) {
        int piece = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;
        for (int from = blocks.nextSetBit(0); from >= 0; ) {
            int end = Math.min(blocks.nextClearBit(from), from + piece);
            ranges.add(new BlockRange(chunk, from, end - from));
            from = blocks.nextSetBit(end);
        }
    }

    private void trim(Deque<BlockRange> ranges, Runnable done) {
        BlockRange range = ranges.poll();
        if (range == null || !primary.isServing()) {
            done.run();
        } else if (range.chunk().isOfFirstLayer()) {
            replica.device()
                    .inspect(
                            group.id(),
                            range,
                            group.shard(),
                            found -> trim(range, isThere(found), () -> trim(ranges, done)));
        } else {
            trim(range, true, () -> trim(ranges, done));
        }
    }

    /** The index does not record which blocks a first layer has, so they are inspected. */
    private static boolean isThere(Inspection found) {
        for (int checksum : found.checksums()) {
            if (checksum != Crc32c.OF_ZERO_BLOCK) {
                return true;
            }
        }
        return !found.damaged().isEmpty();
    }

    private void trim(BlockRange range, boolean isThere, Runnable then) {
        if (!isThere) {
            then.run();
            return;
        }
        long began = environment.clock().nanos();
        gate.acquire(
                range,
                () -> {
                    if (primary.isServing()) {
                        primary.append(
                                LogEntry.Kind.TRIM,
                                range,
                                Blocks.checksummed(Payload.EMPTY),
                                _ -> environment.throttle(group.shard(), began, then));
                    }
                    gate.release(range);
                });
    }
}
