package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.group.jobs.TermWork;
import io.ashlar.replication.group.shared.Pace;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a volume that is moving into this group's pool (ADR 18). For each frozen layer, it fetches
 * the blocks that differ from the previous layer from the source groups, and writes them to the
 * same layer here. Frozen layers are immutable, so copying is idempotent across retries and
 * primaries. Owned by the group's shard.
 */
public final class IncomingVolume extends Job<IncomingVolume.LayerPass<?>> {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingVolume.class);

    private static final int PIECE = 256 * 1024 / Sizes.BLOCK_BYTES;

    /** Maximum pieces in flight. */
    private static final int PIECES_MAX = 8;

    private final Sweep sweep;

    /** The job whose first layer is ready to be copied, and that layer. */
    private long cleanedJob;

    private long cleanedLayer;

    public IncomingVolume(TermWork term, Sweep sweep) {
        super(term);

        this.sweep = sweep;
    }

    @Override
    public void onView(ControlState former) {
        wakeIfJobsChanged(former);
    }

    @Override
    protected @Nullable LayerPass<?> plan() {
        for (JobRecord job : group.view().jobs().all().values()) {
            if (job.kind() instanceof JobKind.MovePool move && isDue(job, move)) {
                boolean isClean =
                        move.copied() != 0
                                || (cleanedJob == job.id() && cleanedLayer == move.copying());
                return isClean ? new Copy(job.id(), move) : new Cleanup(job.id(), move);
            }
        }
        return null;
    }

    private boolean isDue(JobRecord job, JobKind.MovePool move) {
        return job.isRunning()
                && move.copying() != 0
                && job.left().contains(group.id())
                && group.view().volumes().containsKey(move.volume());
    }

    /** A range of the layer to copy. */
    private record Piece(BlockRange range, boolean isZero) {}

    /** A pass that lasts while the job needs one layer of the volume from this group. */
    abstract class LayerPass<T> extends Pass<T> {
        final long job;
        final JobKind.MovePool move;
        final VolumeId volume;

        LayerPass(long job, JobKind.MovePool move) {
            super(IncomingVolume.this);
            this.job = job;
            this.move = move;
            this.volume = move.volume();
        }

        @Override
        protected boolean isWanted() {
            return group.view().jobs().all().get(job) instanceof JobRecord now
                    && now.kind() instanceof JobKind.MovePool later
                    && later.copying() == move.copying()
                    && isDue(now, move);
        }

        @Override
        protected int stepsMax() {
            return PIECES_MAX;
        }

        @Override
        protected Pace pace() {
            return areHostsHeld() ? Pace.UNPACED : Pace.YIELDING;
        }

        /** The volume's hosts wait for its last layer. */
        boolean areHostsHeld() {
            return group.view().volumes().get(volume) instanceof VolumeRecord now
                    && PoolMoves.isHeld(group.view(), now);
        }

        void onStored(PgReply reply, Step step) {
            if (reply instanceof PgReply.Done) {
                step.done();
            } else {
                fail(reply.toString());
            }
        }

        void fail(String reason) {
            if (!hasEnded()) {
                LOG.info("{}: the move of {} will be retried: {}", group.id(), volume, reason);
                abort(environment.settings().resendNanos());
            }
        }
    }

    /**
     * Trims all layers of the volume other than the incoming one. They are left from an earlier
     * move, and would become visible.
     */
    private final class Cleanup extends LayerPass<ChunkId> {
        Cleanup(long job, JobKind.MovePool move) {
            super(job, move);
        }

        @Override
        protected Source<ChunkId> items() {
            // The device does not list the chunks of entries that it has not stored yet.
            return chunks().in(volume)
                    .where(chunk -> chunk.layer() != move.copying())
                    .byLayer()
                    .after(primary::afterCommit);
        }

        @Override
        protected void visit(ChunkId chunk, Step step) {
            sweep.trimWhole(chunk, this::isActive, reply -> onStored(reply, step));
        }

        @Override
        protected void finish(Runnable done) {
            cleanedJob = job;
            cleanedLayer = move.copying();
            done.run();
        }
    }

    private final class Copy extends LayerPass<Piece> {
        /** The first chunks of the pages that are still to be listed. */
        private final Deque<Long> pages = new ArrayDeque<>();

        Copy(long job, JobKind.MovePool move) {
            super(job, move);
        }

        /**
         * Both pools have a power-of-two group count, so this group's chunks come from a few source
         * groups.
         */
        @Override
        protected Source<Piece> items() {
            int here = pool(move.pool()).pgCount();
            int there = pool(record().pool()).pgCount();
            long first = firstChunk();
            for (long chunk = first; chunk < first + Math.max(here, there); chunk += here) {
                pages.add(chunk);
            }
            Source<List<Piece>> listing = this::listPage;
            return listing.flatMap(Source::of);
        }

        private void listPage(Consumer<@Nullable List<Piece>> then) {
            pages.removeIf(page -> page >= record().chunkCountOfAll());
            if (pages.isEmpty()) {
                then.accept(null);
                return;
            }
            long first = pages.removeFirst();
            var listing =
                    new PgRequest.ListChanges(
                            there(first),
                            new ChunkId(volume, move.copying(), first),
                            ChunkPage.count(
                                    first,
                                    record().chunkCountOfAll(),
                                    pool(record().pool()).pgCount()),
                            move.copied() == 0
                                    ? Optional.empty()
                                    : Optional.of(new ChunkId(volume, move.copied(), first)));
            request(
                    listing,
                    done -> {
                        ChunkPage page = ChunkPage.decode(done.data());
                        pages.addFirst(page.next());
                        then.accept(
                                page.chunks().stream()
                                        .filter(chunk -> isHere(chunk.index()))
                                        .flatMap(this::piecesOf)
                                        .toList());
                    });
        }

        private Stream<Piece> piecesOf(ChunkChanges changes) {
            ChunkId chunk = new ChunkId(volume, move.copying(), changes.index());
            return Stream.concat(
                    BlockRange.runs(chunk, changes.data(), PIECE).stream()
                            .map(range -> new Piece(range, false)),
                    BlockRange.runs(chunk, changes.zeros(), PIECE).stream()
                            .map(range -> new Piece(range, true)));
        }

        @Override
        protected void visit(Piece piece, Step step) {
            BlockRange range = piece.range();
            if (piece.isZero()) {
                store(range, Blocks.zeros(range.count()), step);
                return;
            }
            request(
                    new PgRequest.ReadSnapshot(
                            there(range.chunk().index()),
                            range.chunk(),
                            range.first() * Sizes.BLOCK_BYTES,
                            range.count() * Sizes.BLOCK_BYTES),
                    done -> {
                        Blocks blocks = Blocks.checksummed(done.data());
                        if (Arrays.equals(blocks.checksums(), done.checksums())) {
                            store(range, blocks, step);
                        } else {
                            fail(range + " was corrupted in transit");
                        }
                    });
        }

        private void store(BlockRange range, Blocks blocks, Step step) {
            boolean isZero = blocks.data().isZero();
            if (isZero && move.copied() == 0) {
                step.done(); // no older layer to hide
                return;
            }
            var cipher = environment.ciphers().of(record());
            if (cipher == null) {
                fail("its key is missing");
                return;
            }
            if (!(areHostsHeld() ? primary.acceptsBackgroundWrites() : primary.hasHeadroom())) {
                fail("the group is degraded or lacks space");
                return;
            }
            gate.acquire(
                    range,
                    () -> {
                        if (isActive()) {
                            primary.append(
                                    isZero ? LogEntry.Kind.HIDE : LogEntry.Kind.WRITE,
                                    range,
                                    isZero
                                            ? Blocks.checksummed(Payload.EMPTY)
                                            : cipher.seal(range, blocks),
                                    reply -> onStored(reply, step));
                        }
                        gate.release(range);
                    });
        }

        /**
         * All of the layer's entries are committed. The pass lasts until the view shows the report.
         */
        @Override
        protected void finish(Runnable done) {
            group.finishLayer(job, move.copying());
        }

        private void request(PgRequest request, Consumer<PgReply.Done> then) {
            environment
                    .groups()
                    .submit(
                            request,
                            group.shard(),
                            reply -> {
                                if (!isActive()) {
                                    return;
                                }
                                if (reply instanceof PgReply.Done done) {
                                    then.accept(done);
                                } else {
                                    fail(request.pg() + " replied " + reply);
                                }
                            });
        }

        private Pool pool(int id) {
            return Objects.requireNonNull(group.view().pools().get(id), "a pool");
        }

        private VolumeRecord record() {
            return Objects.requireNonNull(group.view().volumes().get(volume), "a volume");
        }

        private int firstChunk() {
            return pool(move.pool()).striping().firstChunk(move.base(), group.id().index());
        }

        private boolean isHere(long chunk) {
            return ((chunk - firstChunk()) & (pool(move.pool()).pgCount() - 1)) == 0;
        }

        private PgId there(long chunk) {
            return record().placementGroup(chunk, pool(record().pool()));
        }
    }
}
