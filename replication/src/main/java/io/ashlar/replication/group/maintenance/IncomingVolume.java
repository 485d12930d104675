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
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a volume that is moving into this group's pool (ADR 18). For each frozen layer, it fetches
 * the blocks that differ from the previous layer from the source groups, and writes them to the
 * same layer here. Frozen layers are immutable, so copying is idempotent across retries and
 * primaries. Owned by the group's shard.
 */
public final class IncomingVolume implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingVolume.class);
    private static final int PAGE = 64;
    private static final int PIECE = 256 * 1024 / Sizes.BLOCK_BYTES;

    /** Maximum pieces in flight. */
    private static final int PIECES_MAX = 8;

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate;
    private final Sweep sweep;
    private @Nullable Pass pass;

    /** The earliest time to retry after a failed pass. */
    private long retryNanos;

    public IncomingVolume(PrimaryTerm primary, GroupContext group, RangeLock gate, Sweep sweep) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.gate = gate;
        this.sweep = sweep;
        this.retryNanos = group.environment().clock().nanos();
    }

    /** Starts a pass if a job has a layer for this group to copy. */
    @Override
    public void onTick(long nowNanos) {
        Pass running = pass;
        if (running != null && running.isCurrent()) {
            return;
        }
        pass = null;
        if (!primary.isServing() || nowNanos - retryNanos < 0) {
            return;
        }
        for (JobRecord job : group.view().jobs().all().values()) {
            if (job.kind() instanceof JobKind.MovePool move && isDue(job, move)) {
                pass = new Pass(job.id(), move);
                pass.start();
                return;
            }
        }
    }

    private boolean isDue(JobRecord job, JobKind.MovePool move) {
        return job.isRunning()
                && move.copying() != 0
                && job.left().contains(group.id())
                && group.view().volumes().containsKey(move.volume());
    }

    /** The copy of one layer of one volume. */
    private final class Pass {
        private final long job;
        private final JobKind.MovePool move;
        private final VolumeId volume;

        /** The first chunks of the pages still to be listed. */
        private final Deque<Long> pages = new ArrayDeque<>();

        private final Deque<Piece> pieces = new ArrayDeque<>();
        private int inFlight;

        Pass(long job, JobKind.MovePool move) {
            this.job = job;
            this.move = move;
            this.volume = move.volume();
        }

        /** Whether the job still needs this layer from this group. */
        boolean isCurrent() {
            JobRecord now = group.view().jobs().all().get(job);
            return pass == this
                    && primary.isServing()
                    && now != null
                    && now.kind() instanceof JobKind.MovePool(_, _, _, _, _, long copying, _, _)
                    && copying == move.copying()
                    && isDue(now, move);
        }

        private void abort(String reason) {
            if (pass == this) {
                LOG.info("{}: the move of {} will be retried: {}", group.id(), volume, reason);
                retryNanos = environment.clock().nanos() + environment.settings().resendNanos();
                pass = null;
            }
        }

        void start() {
            if (move.copied() == 0) {
                clean(ChunkId.before(volume, 0));
            } else {
                begin();
            }
        }

        // ---- cleanup after an aborted move

        /**
         * Trims all layers of the volume other than the incoming one. They are left from an earlier
         * move, and would become visible.
         */
        private void clean(Optional<ChunkId> after) {
            replica.device().chunks(group.id(), after, PAGE, group.shard(), this::clean);
        }

        private void clean(List<ChunkId> chunks) {
            if (!isCurrent()) {
                return;
            }
            for (ChunkId chunk : chunks) {
                if (chunk.volume().equals(volume) && chunk.layer() != move.copying()) {
                    inFlight++;
                    long began = environment.clock().nanos();
                    sweep.trimWhole(chunk, this::isCurrent, reply -> onStored(reply, began));
                }
            }
            if (chunks.size() == PAGE && chunks.getLast().volume().equals(volume)) {
                clean(Optional.of(chunks.getLast()));
            } else {
                begin();
            }
        }

        // ---- listing changes

        private Pool pool(int id) {
            return java.util.Objects.requireNonNull(group.view().pools().get(id), "a pool");
        }

        private VolumeRecord record() {
            return java.util.Objects.requireNonNull(group.view().volumes().get(volume), "a volume");
        }

        /**
         * Both pools have a power-of-two group count, so this group's chunks come from a few source
         * groups.
         */
        private void begin() {
            int here = pool(move.pool()).pgCount();
            int there = pool(record().pool()).pgCount();
            long first = firstChunk();
            for (long chunk = first; chunk < first + Math.max(here, there); chunk += here) {
                pages.add(chunk);
            }
            proceed();
        }

        private int firstChunk() {
            return pool(move.pool()).striping().firstChunk(move.base(), group.id().index());
        }

        private boolean isHere(long chunk) {
            return ((chunk - firstChunk()) & (pool(move.pool()).pgCount() - 1)) == 0;
        }

        private PgId there(long chunk) {
            VolumeRecord record = record();
            return record.placementGroup(chunk, pool(record.pool()));
        }

        private void proceed() {
            if (!isCurrent()) {
                return;
            }
            while (inFlight < PIECES_MAX && !pieces.isEmpty()) {
                inFlight++;
                fetch(pieces.remove());
            }
            if (inFlight > 0) {
                return;
            }
            Long page = pages.poll();
            if (page == null) {
                group.finishLayer(job, move.copying()); // all of the layer's entries are committed
            } else if (page >= record().chunkCountOfAll()) {
                proceed();
            } else {
                list(page);
            }
        }

        private void list(long first) {
            int groups = pool(record().pool()).pgCount();
            request(
                    new PgRequest.ListChanges(
                            there(first),
                            new ChunkId(volume, move.copying(), first),
                            ChunkPage.count(first, record().chunkCountOfAll(), groups),
                            move.copied() == 0
                                    ? Optional.empty()
                                    : Optional.of(new ChunkId(volume, move.copied(), first))),
                    done -> {
                        ChunkPage page = ChunkPage.decode(done.data());
                        for (ChunkChanges chunk : page.chunks()) {
                            if (isHere(chunk.index())) {
                                add(chunk.index(), chunk.data(), false);
                                add(chunk.index(), chunk.zeros(), true);
                            }
                        }
                        pages.addFirst(page.next());
                        proceed();
                    });
        }

        private void add(long index, BitSet blocks, boolean isZero) {
            ChunkId chunk = new ChunkId(volume, move.copying(), index);
            for (int from = blocks.nextSetBit(0); from >= 0; ) {
                int end = Math.min(blocks.nextClearBit(from), from + PIECE);
                pieces.add(new Piece(new BlockRange(chunk, from, end - from), isZero));
                from = blocks.nextSetBit(end);
            }
        }

        // ---- copying

        private void fetch(Piece piece) {
            BlockRange range = piece.range();
            long began = environment.clock().nanos();
            if (piece.isZero()) {
                append(range, Blocks.zeros(range.count()), began);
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
                            append(range, blocks, began);
                        } else {
                            abort(range + " was corrupted in transit");
                        }
                    });
        }

        private void append(BlockRange range, Blocks blocks, long began) {
            boolean isZero = blocks.data().isZero();
            if (isZero && move.copied() == 0) {
                onPiece(began); // no older layer to hide
                return;
            }
            var cipher = environment.ciphers().of(record());
            // The hosts wait for the last layer.
            boolean mayWrite =
                    PoolMoves.isHeld(group.view(), record())
                            ? primary.acceptsBackgroundWrites()
                            : primary.hasHeadroom();
            if (cipher == null || !mayWrite) {
                abort(
                        cipher == null
                                ? "its key is missing"
                                : "the group is degraded or lacks space");
                return;
            }
            gate.acquire(
                    range,
                    () -> {
                        if (isCurrent() && isZero) {
                            primary.append(
                                    LogEntry.Kind.HIDE,
                                    range,
                                    Blocks.checksummed(Payload.EMPTY),
                                    reply -> onStored(reply, began));
                        } else if (isCurrent()) {
                            primary.append(
                                    LogEntry.Kind.WRITE,
                                    range,
                                    cipher.seal(range, blocks),
                                    reply -> onStored(reply, began));
                        }
                        gate.release(range);
                    });
        }

        private void onStored(PgReply reply, long began) {
            if (reply instanceof PgReply.Done) {
                onPiece(began);
            } else {
                abort(reply.toString());
            }
        }

        /** Throttles for host I/O, unless the volume's own hosts are waiting for the move. */
        private void onPiece(long began) {
            Runnable next =
                    () -> {
                        inFlight--;
                        proceed();
                    };
            VolumeRecord now = group.view().volumes().get(volume); // may have been deleted
            if (now != null && PoolMoves.isHeld(group.view(), now)) {
                next.run();
            } else {
                environment.throttle(group.shard(), began, next);
            }
        }

        private void request(PgRequest request, Consumer<PgReply.Done> then) {
            environment
                    .groups()
                    .submit(
                            request,
                            group.shard(),
                            reply -> {
                                if (!isCurrent()) {
                                    return;
                                }
                                if (reply instanceof PgReply.Done done) {
                                    then.accept(done);
                                } else {
                                    abort(request.pg() + " replied " + reply);
                                }
                            });
        }
    }

    /** A range of the layer to copy. */
    private record Piece(BlockRange range, boolean isZero) {}

    /** Reacts to job changes without waiting for a tick. */
    @Override
    public void onView(ControlState former) {
        if (former.jobs() != group.view().jobs()) {
            onTick(environment.clock().nanos());
        }
    }
}
