package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.ChangedChunks;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.Relayering;
import io.ashlar.replication.group.shared.VolumeChanges;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which chunks {@link ChunkReclaim} visits (docs/protocol.md, "Reclaim"): the changed ones
 * when a volume loses a reader, those that hosts have discarded, all chunks of layered volumes at
 * the start of a term, and every hour those that were written, since overwrites leave garbage too.
 * Owned by the group's shard.
 */
public final class Reclaim implements MaintenanceTask {
    private static final long SCAN_INTERVAL_NANOS = 3_600_000_000_000L;

    /** Discards are collected for this long, so that a chunk is not visited for each. */
    private static final long DISCARD_DELAY_NANOS = 2_000_000_000L;

    /** With more discarded chunks waiting, their volumes are scanned instead. */
    private static final int DISCARDED_MAX = 4_096;

    /** The pending visits to one volume. */
    private static final class Pass {
        final NavigableSet<Long> indexes = new TreeSet<>();
        boolean isScan;

        /** The lowest log index of a change whose garbage this pass frees. */
        long oldestChange = Long.MAX_VALUE;

        /** The number of the last request that added to it. */
        long request;
    }

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final ChangedChunks changes;
    private final ChunkReclaim chunks;
    private final WrittenChunks written;
    private final NavigableMap<VolumeId, Pass> due = new TreeMap<>();

    /** Blocks that hosts have discarded, by chunk. */
    private final NavigableMap<ChunkId, BitSet> discarded = new TreeMap<>();

    private boolean isDiscardTimerSet;
    private boolean areDiscardsDue;
    private boolean isBusy;
    private long requests;

    /** The volume of the running pass, or of the last one. */
    private VolumeId last = new VolumeId(Long.MAX_VALUE);

    private @Nullable Pass running;
    private long scannedNanos;

    /** Whether the scans at the start of the term are requested. */
    private boolean hasBegun;

    /** The log index of the last view whose changes are requested. */
    private long seenIndex;

    public Reclaim(
            PrimaryTerm primary,
            GroupContext group,
            RangeLock gate,
            BlockRepair repair,
            StripeMaps maps) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.seenIndex = group.viewIndex();
        this.changes = new ChangedChunks(group.view(), group.groupCount());
        this.written = new WrittenChunks(group.groupCount());
        this.chunks = new ChunkReclaim(primary, group, gate, repair, maps, written);
        repair.suspects()
                .reclaimBy(id -> {
                    request(id.volume(), Long.MAX_VALUE).indexes.add(id.index());
                    next();
                });
    }

    public ChangedChunks changes() {
        return changes;
    }

    /** Whether all blocks are freed that no reader of the volume referenced at this log index. */
    public boolean isDone(VolumeId volume, long index) {
        Pass waiting = due.get(volume);
        return hasBegun
                && seenIndex >= index
                && (waiting == null || waiting.oldestChange > index)
                && (running == null || !last.equals(volume) || running.oldestChange > index);
    }

    // ---- events

    @Override
    public void onServing() {
        hasBegun = true;
        scanAll();
    }

    @Override
    public void onView(ControlState former) {
        VolumeChanges seen = group.changesSince(former);
        seenIndex = group.viewIndex();
        seen.departed().forEach(chunks::cancel);
        seen.departed().stream().filter(group::isDeleted).forEach(changes::onDeleted);
        if (former.recovery().isOpen() && !group.view().recovery().isOpen()) {
            scanAll();
        }
        for (Relayering change : seen.relayered()) {
            NavigableSet<Long> indexes = changes.in(change.layers());
            if (indexes == null) {
                request(change.volume(), former.index() + 1).isScan = true;
            } else if (!indexes.isEmpty()) {
                request(change.volume(), former.index() + 1).indexes.addAll(indexes);
            }
        }
        next();
    }

    @Override
    public void onTick(long nowNanos) {
        if (nowNanos - scannedNanos >= SCAN_INTERVAL_NANOS) {
            scannedNanos = nowNanos;
            written.take()
                    .forEach((volume, indexes) ->
                            request(volume, Long.MAX_VALUE).indexes.addAll(indexes));
            next();
        }
    }

    /** Must be called for every entry that the primary appends. */
    public void onAppend(LogEntry entry) {
        BlockRange range = entry.range();
        changes.onAppend(range.chunk());
        if (!range.chunk().isOfFirstLayer()
                && !range.chunk().isStripeMap()
                && entry.kind() != LogEntry.Kind.FORCE) {
            written.add(range.chunk().volume(), range.chunk().index());
        }
        if (entry.kind() != LogEntry.Kind.HIDE || !mayFree(range.chunk())) {
            return;
        }
        if (discarded.size() < DISCARDED_MAX || discarded.containsKey(range.chunk())) {
            discarded
                    .computeIfAbsent(range.chunk(), _ -> new BitSet())
                    .set(range.first(), range.end());
        } else {
            request(range.chunk().volume(), Long.MAX_VALUE).isScan = true;
        }
        if (!isDiscardTimerSet) {
            isDiscardTimerSet = true;
            group.shard()
                    .schedule(
                            DISCARD_DELAY_NANOS,
                            () -> {
                                isDiscardTimerSet = false;
                                areDiscardsDue = true;
                                next();
                            });
        }
    }

    @Override
    public void close() {
        chunks.close();
    }

    /** A discard frees nothing below if a snapshot has all of that. */
    private boolean mayFree(ChunkId chunk) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        if (volume == null || chunk.layer() != volume.layer()) {
            return false;
        }
        VolumeLayers layers = volume.layers();
        return layers.since() < layers.newest()
                ? layers.readable(layers.newest() - 1) == null
                : layers.below().stream().anyMatch(span -> span.volume().equals(volume.id()));
    }

    private void scanAll() {
        scannedNanos = environment.clock().nanos();
        for (VolumeRecord each : group.view().volumes().values()) {
            if (isLayered(each)) {
                request(each.id(), 0).isScan = true;
            }
        }
        next();
    }

    private Pass request(VolumeId volume, long change) {
        Pass pass = due.computeIfAbsent(volume, _ -> new Pass());
        pass.oldestChange = Math.min(pass.oldestChange, change);
        pass.request = ++requests;
        return pass;
    }

    /**
     * Whether the volume has layers here. A volume that is moving in from another pool is excluded:
     * its layers are laid out for future readers.
     */
    private boolean isLayered(@Nullable VolumeRecord volume) {
        return volume != null
                && volume.layer() != ChunkId.FIRST_LAYER
                && volume.pool() == group.id().pool();
    }

    // ---- passes

    private void next() {
        // A recovered state may not list every reader.
        if (isBusy || !primary.isServing() || group.view().recovery().isOpen()) {
            return;
        }
        if (areDiscardsDue) {
            isBusy = true;
            freeDiscarded(this::end);
        }
        while (!isBusy && !due.isEmpty()) {
            // In turns, so that a volume that keeps changing does not starve the others.
            VolumeId volume = Objects.requireNonNullElse(due.higherKey(last), due.firstKey());
            Pass pass = Objects.requireNonNull(due.remove(volume));
            last = volume;
            if (isLayered(group.view().volumes().get(volume))) {
                isBusy = true;
                running = pass;
                long begunAt = requests;
                // The device does not list the blocks of entries that it has not stored yet.
                primary.afterCommit(() -> begin(volume, pass, begunAt));
            }
        }
    }

    private void begin(VolumeId volume, Pass pass, long begunAt) {
        if (pass.isScan) {
            replica.device()
                    .chunks(
                            group.id(),
                            ChunkId.before(volume, 0),
                            1,
                            group.shard(),
                            found -> scan(volume, found, begunAt));
        } else {
            visitListed(volume, pass.indexes);
        }
    }

    /**
     * @param found the group's first chunk of this volume or a later one
     * @param begunAt the number of the last request before the listing
     */
    private void scan(VolumeId id, List<ChunkId> found, long begunAt) {
        if (found.isEmpty() || !found.getFirst().volume().equals(id)) {
            (found.isEmpty() ? due.tailMap(id) : due.subMap(id, found.getFirst().volume()))
                    .values()
                    .removeIf(pass -> pass.request <= begunAt);
            end();
            return;
        }
        new ChunkWalk(
                        group,
                        id,
                        primary::isServing, // the next term starts over
                        (index, then) -> visit(id, index, then),
                        this::end)
                .begin();
    }

    private void visitListed(VolumeId volume, NavigableSet<Long> indexes) {
        Long index = indexes.pollFirst();
        if (index == null) {
            end();
        } else {
            visit(volume, index, () -> visitListed(volume, indexes));
        }
    }

    /** Discards go first, so that a long scan does not delay them. */
    private void visit(VolumeId volume, long index, Runnable then) {
        freeDiscarded(() -> chunks.run(volume, index, null, then));
    }

    private void freeDiscarded(Runnable then) {
        if (areDiscardsDue) {
            areDiscardsDue = false;
            NavigableMap<ChunkId, BitSet> batch = new TreeMap<>(discarded);
            discarded.clear();
            primary.afterCommit(() -> freeDiscarded(batch, then));
        } else {
            then.run();
        }
    }

    private void freeDiscarded(NavigableMap<ChunkId, BitSet> batch, Runnable then) {
        Map.Entry<ChunkId, BitSet> next = batch.pollFirstEntry();
        if (next == null) {
            then.run();
        } else {
            ChunkId chunk = next.getKey();
            chunks.run(
                    chunk.volume(),
                    chunk.index(),
                    next.getValue(),
                    () -> freeDiscarded(batch, then));
        }
    }

    private void end() {
        isBusy = false;
        running = null;
        next();
    }
}
