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
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.LayeredReader;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.group.jobs.TermWork;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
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
public final class Flattening extends Job<Flattening.Copy> {
    private static final Logger LOG = LoggerFactory.getLogger(Flattening.class);
    private static final long RETRY_NANOS = 10_000_000_000L;
    private static final int PIECE = 256 * 1024 / Sizes.BLOCK_BYTES;

    private final LayeredReader seen;

    /** The earliest time of each job's next pass, so that one that fails delays no other. */
    private final Map<Long, Long> retryNanos = new HashMap<>();

    public Flattening(TermWork term, LayeredReader seen) {
        super(term);
        this.seen = seen;
    }

    @Override
    public void onTick(long nowNanos) {
        retryNanos.values().removeIf(due -> nowNanos - due >= 0);
        wake();
    }

    @Override
    public void onView(ControlState former) {
        wakeIfJobsChanged(former);
    }

    @Override
    protected @Nullable Copy plan() {
        for (JobRecord job : group.view().jobs().all().values()) {
            if (job.kind() instanceof JobKind.Flatten(var id, _)
                    && isRunning(job)
                    && job.left().contains(group.id())
                    && !retryNanos.containsKey(job.id())
                    && !group.view().backups().bases().containsKey(id)) {
                delay(job.id());
                return new Copy(job.id(), id);
            }
        }
        return null;
    }

    private boolean isRunning(@Nullable JobRecord job) {
        return job != null
                && job.isRunning()
                && job.kind() instanceof JobKind.Flatten(var id, long since)
                && group.view().volumes().get(id) instanceof VolumeRecord volume
                && volume.layers().since() == since;
    }

    private void delay(long job) {
        retryNanos.put(job, nanos() + RETRY_NANOS);
    }

    /** Returns, in pieces, the ranges of a chunk that none of the volume's own layers contains. */
    private static List<BlockRange> lacking(VolumeRecord record, long index, ChunkLayers own) {
        VolumeLayers layers = record.layers();
        BitSet lacking = new BitSet();
        lacking.set(0, record.chunkBlocks());
        own.above()
                .subMap(layers.since(), true, layers.newest(), true)
                .values()
                .forEach(lacking::andNot);
        return BlockRange.runs(new ChunkId(record.id(), layers.newest(), index), lacking, PIECE);
    }

    /** Visits the ranges that the volume inherits and has in none of its own layers. */
    final class Copy extends Pass<BlockRange> {
        private final long job;
        private final VolumeId volume;

        Copy(long job, VolumeId volume) {
            super(Flattening.this);
            this.job = job;
            this.volume = volume;
        }

        @Override
        protected boolean isWanted() {
            return isRunning(group.view().jobs().all().get(job));
        }

        /** Call it only while the pass is active. */
        private VolumeRecord record() {
            return Objects.requireNonNull(group.view().volumes().get(volume));
        }

        @Override
        protected Source<BlockRange> items() {
            List<VolumeId> ancestors =
                    record().layers().below().stream().map(LayerSpan::volume).distinct().toList();
            return Source.of(ancestors)
                    .flatMap(ancestor -> chunks().in(ancestor))
                    .flatMap(chunk ->
                            Source.deferred(ranges -> findInherited(chunk.index(), ranges)));
        }

        private void findInherited(long index, Consumer<Source<BlockRange>> ranges) {
            if (!group.holds(record(), index) || !environment.rules().has(Rule.FLATTEN_COPIES)) {
                ranges.accept(Source.of(List.of())); // the volume is smaller than its origin
                return;
            }
            VolumeRecord before = record();
            maps.lookUp(
                    StripeMaps.idOf(volume, index),
                    own -> {
                        if (isActive()) {
                            ranges.accept(Source.of(lacking(before, index, own.all())));
                        }
                    });
        }

        @Override
        protected void visit(BlockRange range, Step step) {
            if (primary.hasHeadroom()) {
                gate.acquire(range, () -> read(range, step));
            } else {
                LOG.info(
                        "{}: flattening {} is paused until the group accepts writes and has free space",
                        group.id(),
                        volume);
                cancel();
            }
        }

        /**
         * Unlocks the range. The older layers are taken from the same view as the range's layer.
         */
        private void read(BlockRange range, Step step) {
            if (!isActive()
                    || (seen.isFrozen(range.chunk())
                            && environment.rules().has(Rule.FLATTEN_NEWEST))) {
                onUnread(range, step);
                return;
            }
            if (inheritsDifference(range)) {
                gate.release(range);
                cancel();
                return;
            }
            seen.read(
                    range,
                    blocks -> {
                        write(range, blocks, step);
                        gate.release(range);
                    },
                    () -> onUnread(range, step));
        }

        private boolean inheritsDifference(BlockRange range) {
            return record().layers().sources().stream()
                    .map(source -> new ChunkId(source, ChunkId.FIRST_LAYER, range.chunk().index()))
                    .map(chunk -> new BlockRange(chunk, range.first(), range.count()))
                    .anyMatch(repair.differences()::protects);
        }

        private void onUnread(BlockRange range, Step step) {
            gate.release(range);
            if (isActive() && seen.isFrozen(range.chunk())) {
                // A snapshot has frozen the layer. Later writes must not be copied into it.
                addFirst(
                        new BlockRange(
                                range.chunk().in(record().layer()), range.first(), range.count()));
                step.skip();
            } else {
                cancel(); // for example, its fragments do not answer; the next pass tries again
            }
        }

        private void write(BlockRange range, @Nullable Blocks blocks, Step step) {
            if (!isActive()) {
                return;
            }
            if (blocks == null) {
                // Detaching the origin would silently turn the block into zeros.
                LOG.error(
                        LogMarkers.READ_FAILED,
                        "{}: no member has an intact copy of the inherited data at {}; the volume depends on its origin until that range is overwritten",
                        group.id(),
                        range);
                cancel();
            } else if (blocks.data().isZero()) {
                step.done();
            } else {
                primary.appendContents(
                        range,
                        blocks,
                        reply -> {
                            if (reply instanceof PgReply.Done) {
                                step.done();
                            } else {
                                cancel();
                            }
                        });
            }
        }

        /**
         * A host's write that the pass found in the volume's own layer may still be lost, with this
         * primary or in a power failure. Its block would then lack the inherited data. So the group
         * finishes only when all such entries are committed and fsynced.
         */
        @Override
        protected void finish(Runnable done) {
            Runnable report =
                    () -> {
                        if (isActive()) {
                            delay(job);
                            group.finishJob(job);
                            done.run();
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
    }
}
