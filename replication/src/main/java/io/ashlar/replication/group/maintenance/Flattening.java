package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.LayeredReader;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a flatten job in one group: copies the blocks that a volume inherits into its own newest
 * layer, so that it no longer depends on its origin. It works chunk by chunk with ordinary log
 * entries, throttled while host I/O is waiting. A copy writes contents that are already visible, so
 * it is safe at any time, when repeated, and if a snapshot freezes the layer after the read. Owned
 * by the group's shard.
 */
public final class Flattening implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(Flattening.class);
    private static final long RETRY_NANOS = 10_000_000_000L;
    private static final int PIECE = 64 * 1024 / Sizes.BLOCK_BYTES;

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final RangeLock gate;
    private final LayeredReader seen;
    private final StripeMaps maps;

    /** The running job, if any. */
    private @Nullable JobRecord job;

    private VolumeId volume = new VolumeId(1);

    /** The earliest time of each job's next pass, so that one that fails delays no other. */
    private final Map<Long, Long> retryNanos = new HashMap<>();

    /** The ancestor volumes still to be scanned. */
    private final Deque<VolumeId> beneath = new ArrayDeque<>();

    public Flattening(
            PrimaryTerm primary,
            GroupContext group,
            RangeLock gate,
            LayeredReader seen,
            StripeMaps maps) {
        this.maps = maps;
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.gate = gate;
        this.seen = seen;
    }

    /** Starts a job that has work for this group. */
    @Override
    public void onTick(long nowNanos) {
        retryNanos.values().removeIf(due -> nowNanos - due >= 0);
        if (job != null || !primary.isServing()) {
            return;
        }
        for (JobRecord open : group.view().jobs().all().values()) {
            if (open.kind() instanceof JobKind.Flatten(var id, long since)
                    && open.isRunning()
                    && !retryNanos.containsKey(open.id())
                    && open.left().contains(group.id())) {
                VolumeRecord record = group.view().volumes().get(id);
                if (record != null
                        && record.layers().since() == since
                        && !group.view().backups().bases().containsKey(id)) {
                    job = open;
                    volume = id;
                    retryNanos.put(open.id(), nowNanos + RETRY_NANOS);
                    beneath.clear();
                    record.layers().below().stream()
                            .map(LayerSpan::volume)
                            .distinct()
                            .forEach(beneath::add);
                    nextVolume();
                    return;
                }
            }
        }
    }

    /** Returns the volume while the job is running. Otherwise ends the pass and returns null. */
    private @Nullable VolumeRecord record() {
        JobRecord began = job;
        JobRecord now = began == null ? null : group.view().jobs().all().get(began.id());
        VolumeRecord record = group.view().volumes().get(volume);
        boolean isRunning =
                now != null
                        && now.isRunning()
                        && now.kind() instanceof JobKind.Flatten(_, long since)
                        && record != null
                        && record.layers().since() == since
                        && primary.isServing();
        if (!isRunning) {
            job = null;
        }
        return isRunning ? record : null;
    }

    private void nextVolume() {
        JobRecord began = job;
        VolumeId next = beneath.poll();
        if (began != null && next == null) {
            finish(began.id());
        } else if (next != null) {
            new ChunkWalk(group, next, () -> record() != null, this::visit, this::nextVolume)
                    .begin();
        }
    }

    /**
     * A host's write that the pass found in the volume's own layer may still be lost, with this
     * primary or in a power failure. Its block would then lack the inherited data. So the group
     * finishes only when all such entries are committed and fsynced.
     */
    private void finish(long id) {
        Runnable report =
                () -> {
                    if (record() != null) {
                        job = null;
                        retryNanos.put(id, environment.clock().nanos() + RETRY_NANOS);
                        group.finishJob(id);
                    }
                };
        boolean skipsFsync =
                !environment.rules().has(Rule.FLATTEN_FSYNCED)
                        && primary.uncommittedRanges().isEmpty();
        if (skipsFsync || !environment.rules().has(Rule.FLATTEN_COMMITTED)) {
            report.run();
        } else {
            primary.afterCommit(report);
        }
    }

    private void visit(long index, Runnable then) {
        VolumeRecord record = record();
        if (record != null && !group.holds(record, index)) {
            then.run(); // the volume is smaller than its origin
        } else {
            copy(index, then);
        }
    }

    /** Copies the blocks of a chunk that the volume inherits and has in none of its own layers. */
    private void copy(long index, Runnable then) {
        VolumeRecord record = record();
        if (record != null) {
            maps.lookUp(volume, index, own -> copy(lacking(record, index, own.all()), then));
        }
    }

    /** Returns, in pieces, the ranges of a chunk that none of the volume's own layers contains. */
    private static Deque<BlockRange> lacking(VolumeRecord record, long index, ChunkLayers own) {
        VolumeLayers layers = record.layers();
        BitSet has = new BitSet();
        own.above().subMap(layers.since(), true, layers.newest(), true).values().forEach(has::or);
        Deque<BlockRange> lacking = new ArrayDeque<>();
        ChunkId chunk = new ChunkId(record.id(), layers.newest(), index);
        int blocks = record.chunkBlocks();
        for (int from = has.nextClearBit(0); from < blocks; ) {
            int next = has.nextSetBit(from);
            int end = Math.min(next < 0 ? blocks : next, from + PIECE);
            lacking.add(new BlockRange(chunk, from, end - from));
            from = has.nextClearBit(end);
        }
        return lacking;
    }

    private void copy(Deque<BlockRange> ranges, Runnable done) {
        if (record() == null) {
            return;
        }
        BlockRange range = ranges.poll();
        if (range == null || !environment.rules().has(Rule.FLATTEN_COPIES)) {
            done.run();
            return;
        }
        if (!primary.hasHeadroom()) {
            LOG.info(
                    "{}: flattening {} is paused until the group accepts writes and has free space",
                    group.id(),
                    volume);
            job = null;
            return;
        }
        long began = environment.clock().nanos();
        gate.acquire(
                range,
                () -> {
                    VolumeRecord now = record();
                    if (now == null) {
                        gate.release(range);
                        return;
                    }
                    if (now.layers().newest() != range.chunk().layer()
                            && environment.rules().has(Rule.FLATTEN_NEWEST)) {
                        // A snapshot has frozen the layer. Later writes must not be copied into it.
                        gate.release(range);
                        copy(range.chunk().index(), done);
                        return;
                    }
                    // The older layers are taken from the same view as the range's layer.
                    seen.read(
                            range,
                            blocks -> {
                                copy(range, blocks, began, () -> copy(ranges, done));
                                gate.release(range);
                            },
                            () -> {
                                gate.release(range);
                                if (seen.isFrozen(range.chunk())) {
                                    copy(range.chunk().index(), done);
                                } else {
                                    job = null; // Its fragments do not answer; the next pass
                                    // tries again.
                                }
                            });
                });
    }

    private void copy(BlockRange range, @Nullable Blocks blocks, long began, Runnable then) {
        if (record() == null) {
            return;
        }
        if (blocks == null) {
            // Detaching the origin would silently turn the block into zeros.
            LOG.error(
                    LogMarkers.READ_FAILED,
                    "{}: no member has an intact copy of the inherited data at {}; the volume depends on its origin until that range is overwritten",
                    group.id(),
                    range);
            job = null;
        } else if (blocks.data().isZero()) {
            environment.throttle(group.shard(), began, then);
        } else {
            primary.appendContents(
                    range,
                    blocks,
                    reply -> {
                        if (reply instanceof PgReply.Done) {
                            environment.throttle(group.shard(), began, then);
                        } else {
                            job = null;
                        }
                    });
        }
    }
}
