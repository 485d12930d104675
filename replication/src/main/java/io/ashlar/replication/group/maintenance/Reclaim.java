package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.group.blocks.ChangedChunks;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.jobs.ChunkWalk;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.group.jobs.TermWork;
import io.ashlar.replication.group.shared.Relayering;
import io.ashlar.replication.group.shared.VolumeChanges;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which chunks {@link ChunkReclaim} visits (docs/dev/protocol.md, "Reclaim"): the changed
 * ones when a volume loses a reader, all chunks of layered volumes at the start of a term, and
 * every hour those that were written, since overwrites leave garbage too. Owned by the group's
 * shard.
 */
public final class Reclaim extends Job<Reclaim.Visits> {
    private static final long SCAN_INTERVAL_NANOS = 3_600_000_000_000L;

    /** The pending visits to one volume. */
    private static final class Request {
        final NavigableSet<Long> indexes = new TreeSet<>();
        boolean isScan;

        /** The lowest log index of a change whose garbage they free. */
        long oldestChange = Long.MAX_VALUE;

        /** The value of {@link #requests} at the last addition. */
        long number;
    }

    private final ChangedChunks changes;
    private final ChunkReclaim merges;
    private final DiscardReclaim discards;

    private final WrittenChunks written;
    private final NavigableMap<VolumeId, Request> due = new TreeMap<>();

    private long requests;

    /** The volume of the running pass, or of the last one. */
    private VolumeId last = new VolumeId(Long.MAX_VALUE);

    private long scannedNanos;

    /** Whether the scans at the start of the term are requested. */
    private boolean hasBegun;

    /** The log index of the last view whose changes are requested. */
    private long seenIndex;

    public Reclaim(TermWork term) {
        super(term);

        this.seenIndex = group.viewIndex();
        this.changes = new ChangedChunks(group.view(), group.groupCount());
        this.written = new WrittenChunks(group.groupCount());
        this.merges = new ChunkReclaim(term, written);
        this.discards = new DiscardReclaim(term, written);

        repair.suspects()
                .reclaimBy(id -> {
                    request(id.volume(), Long.MAX_VALUE).indexes.add(id.index());
                    wake();
                });
    }

    public ChangedChunks changes() {
        return changes;
    }

    /** Whether all blocks are freed that no reader of the volume referenced at this log index. */
    public boolean isDone(VolumeId volume, long index) {
        Request waiting = due.get(volume);
        Visits running = running();
        return hasBegun
                && primary.isServing()
                && seenIndex >= index
                && (waiting == null || waiting.oldestChange > index)
                && (running == null
                        || !last.equals(volume)
                        || running.request.oldestChange > index);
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
        seen.departed().forEach(merges::cancel);
        discards.onView(former);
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
        wake();
    }

    @Override
    public void onTick(long nowNanos) {
        if (nowNanos - scannedNanos >= SCAN_INTERVAL_NANOS) {
            scannedNanos = nowNanos;
            written.take()
                    .forEach((volume, indexes) ->
                            request(volume, Long.MAX_VALUE).indexes.addAll(indexes));
        }
        wake();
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
        if (entry.kind() == LogEntry.Kind.HIDE && !discards.add(range)) {
            request(range.chunk().volume(), Long.MAX_VALUE).isScan = true;
        }
    }

    @Override
    public void close() {
        merges.close();
        discards.close();
        super.close();
    }

    private void scanAll() {
        scannedNanos = nanos();
        for (VolumeRecord each : group.view().volumes().values()) {
            if (isLayered(each)) {
                request(each.id(), 0).isScan = true;
            }
        }
        wake();
    }

    private Request request(VolumeId volume, long change) {
        Request request = due.computeIfAbsent(volume, _ -> new Request());
        request.oldestChange = Math.min(request.oldestChange, change);
        request.number = ++requests;
        return request;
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

    @Override
    protected @Nullable Visits plan() {
        // A recovered state may not list every reader.
        while (!due.isEmpty() && !group.view().recovery().isOpen()) {
            // Round-robin, so that a volume that keeps changing does not starve the others.
            last = Objects.requireNonNullElse(due.higherKey(last), due.firstKey());
            Request request = Objects.requireNonNull(due.remove(last));
            if (isLayered(group.view().volumes().get(last))) {
                return new Visits(last, request);
            }
        }
        return null;
    }

    final class Visits extends Pass<ChunkId> {
        private final VolumeId volume;
        private final Request request;
        private final long requestsBefore = requests;
        private final ChunkWalk scan = chunks();

        Visits(VolumeId volume, Request request) {
            super(Reclaim.this);
            this.volume = volume;
            this.request = request;
        }

        @Override
        protected Source<ChunkId> items() {
            Source<ChunkId> items =
                    request.isScan
                            ? scan.in(volume)
                            : Source.of(
                                    request.indexes.stream()
                                            .map(index -> StripeMaps.idOf(volume, index))
                                            .toList());
            // The device does not list the blocks of entries that it has not stored yet.
            return items.after(primary::afterCommit);
        }

        @Override
        protected void visit(ChunkId chunk, Step step) {
            merges.run(chunk, null, step::skip);
        }

        /** A scan also shows which of the following volumes have no chunk in this group. */
        @Override
        protected void finish(Runnable done) {
            if (request.isScan) {
                scan.following()
                        .map(next -> due.subMap(volume, next.volume()))
                        .orElseGet(() -> due.tailMap(volume))
                        .values()
                        .removeIf(other -> other.number <= requestsBefore);
            }
            done.run();
        }
    }
}
