package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.UpgradeScrub;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.group.blocks.Differences;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import io.ashlar.replication.group.jobs.TermWork;
import io.ashlar.replication.group.shared.ScrubBudget;
import io.ashlar.replication.group.shared.Turn;
import io.ashlar.replication.wire.ScrubMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a group's replicas piece by piece and repairs differences (docs/dev/protocol.md,
 * "Scrub"). Each piece is compared at a single point in the log: it is locked, as for a catch-up
 * copy, and all its entries are committed, so every member must have the same contents. It is
 * unlocked once the repairs are appended.
 *
 * <p>A light pass checks that every chunk exists on every member and compares one piece of each, a
 * different one each pass. A deep pass compares everything. A member that times out ends the pass,
 * and blocks nothing else. Lives for one term. Owned by the group's shard.
 */
public final class Scrub extends Job<Scrub.Comparison> {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);

    /**
     * A step of a pass.
     *
     * @param range null for the fragments that a stripe map names
     */
    private record Piece(ChunkId chunk, @Nullable BlockRange range, boolean isLast) {}

    private record Repair(BlockRange block, ScrubDecision verdict) {}

    private final MemberQueries queries;
    private final ScrubSettings settings;
    private final ScrubRecord record;
    private final StripeCheck.Checker stripes;

    /** For a job's pass. */
    private final Turn turn = new Turn(group.shard());

    private boolean awaitsTurn;

    public Scrub(TermWork term, ScrubRecord record, StripeCheck.Checker stripes) {
        super(term);
        this.stripes = stripes;

        this.settings = environment.scrub();
        this.queries = new MemberQueries(primary, environment);
        this.record = record;
        stripes.onCleared(record::forgetUnrecoverable);
        environment
                .scrubHistories()
                .apply(group.id())
                .ifPresent(history -> record.adopt(history, nanos()));
    }

    public ScrubStatus status(long nowNanos) {
        Comparison running = running();
        return record.status(
                nowNanos,
                running == null ? null : running.order,
                running == null ? 0 : running.chunksDone);
    }

    @Override
    public void onTick(long nowNanos) {
        Comparison running = running();
        if (running == null) {
            wake();
            return;
        }
        List<NodeId> silent = queries.check(nowNanos);
        if (!silent.isEmpty()) {
            running.interrupt(silent + " did not answer in time");
        }
    }

    @Override
    public void onView(ControlState former) {
        wakeIfJobsChanged(former);
    }

    /** A scheduled pass may wait for its turn for days, so the checks of idle groups start it. */
    @Override
    public boolean isIdle(long nowNanos) {
        return running() == null && !record.isOrderDue(nowNanos);
    }

    public void onChunks(ProcessId from, ScrubMessage.Chunks answer) {
        if (running() instanceof Comparison running
                && running.lists != null
                && answer.epoch() >= primary.primaryEpoch()) {
            running.lists.onAnswer(answer.scrubId(), from, answer.chunks());
        }
    }

    public void onInspected(ProcessId from, ScrubMessage.Inspected answer) {
        if (running() instanceof Comparison running
                && running.inspections != null
                && answer.epoch() >= primary.primaryEpoch()) {
            running.inspections.onAnswer(answer.scrubId(), from, answer.inspection());
        }
    }

    @Override
    protected @Nullable Comparison plan() {
        long now = nanos();
        ScrubRecord.Order order = record.due(now);
        if (order == null) {
            return null;
        }
        ScrubBudget budget = environment.disks().apply(replica.device().id()).scrubs();
        boolean mayBegin =
                order.isForJob()
                        ? hasTurn(budget)
                        : budget.beginScheduled(group.id(), record.dueNanos(order), now);
        if (!mayBegin) {
            return null;
        }
        record.begin(order);
        LOG.debug("{}: scrub begins, {}", group.id(), order);
        return new Comparison(order, budget);
    }

    private boolean hasTurn(ScrubBudget budget) {
        if (!turn.isHeld() && !awaitsTurn) {
            awaitsTurn = true;
            budget.awaitRequested(
                    turn,
                    () -> {
                        awaitsTurn = false;
                        wake();
                        if (!(running() instanceof Comparison running
                                && running.order.isForJob())) {
                            turn.release();
                        }
                    });
        }
        return turn.isHeld();
    }

    @Override
    public void close() {
        super.close();
        turn.close();
    }

    /** One pass. If its job is paused or cancelled, it still completes the current piece. */
    final class Comparison extends Pass<Piece> {
        private final ScrubRecord.Order order;
        private final ScrubBudget budget;
        private final Differences.Findings differing;

        /** Whether a replica was missing from a comparison. */
        private boolean hasLackedTarget;

        private Optional<ChunkId> cursor;
        private boolean isListed;
        private long chunksDone;
        private MemberQueries.@Nullable Query<List<ChunkId>> lists;
        private MemberQueries.@Nullable Query<Inspection> inspections;

        private @Nullable BlockRange held;
        private long stepBeganNanos;

        /** Uncommitted repair entries. The pass completes only when they are committed. */
        private int repairsOpen;

        private @Nullable Runnable afterRepairs;

        Comparison(ScrubRecord.Order order, ScrubBudget budget) {
            super(Scrub.this);
            this.order = order;
            this.budget = budget;
            // A volume's chunks are contiguous in the listing.
            this.cursor =
                    record.comparedTo(order)
                            .or(() -> order.volume().flatMap(volume -> ChunkId.before(volume, 0)));
            this.differing = repair.differences().begin(order.volume(), cursor);
        }

        @Override
        protected boolean isWanted() {
            return record.isWanted(order);
        }

        @Override
        protected void finish(Runnable done) {
            if (repairsOpen > 0) {
                afterRepairs = () -> finish(done);
                return;
            }
            done.run();
            // Equal copies may all be from the wrong one, so only an operator's scrub ends a
            // report.
            if (order.deep() && isByOperator() && !hasLackedTarget) {
                differing.replaceFormer();
            }
            record.ended(order, nanos());
            if (order.isForJob()) {
                group.finishJob(order.job());
            }
        }

        @Override
        protected void onEnd() {
            if (order.isForJob()) {
                turn.release();
            } else {
                budget.endScheduled();
            }
            queries.cancel();
            release();
        }

        private boolean isByOperator() {
            JobRecord job = group.view().jobs().all().get(order.job());
            return job != null && !UpgradeScrub.is(job);
        }

        private void interrupt(String problem) {
            LOG.info("{}: the scrub ends early: {}", group.id(), problem);
            record.interrupted(problem, nanos());
            cancel();
        }

        // ---- which pieces

        @Override
        protected Source<Piece> items() {
            Source<List<ChunkId>> pages = this::listPage;
            return pages.flatMap(Source::of).flatMap(chunk -> Source.of(piecesOf(chunk)));
        }

        private void listPage(Consumer<@Nullable List<ChunkId>> then) {
            if (!isActive() || isListed) {
                then.accept(null);
                return;
            }
            MemberQueries.Query<List<ChunkId>> query =
                    queries.send(
                            id ->
                                    new ScrubMessage.ListChunks(
                                            group.id(), primary.config().epoch(), id, cursor),
                            found -> then.accept(merge(found)),
                            () -> listPage(then));
            lists = query;
            replica.chunks(
                    cursor,
                    ScrubMessage.CHUNKS_MAX,
                    own -> query.onAnswer(query.id, environment.self(), own));
        }

        /** Merges the members' chunk lists, up to the point that all of them have reached. */
        private List<ChunkId> merge(SortedMap<NodeId, List<ChunkId>> found) {
            hasLackedTarget |= primary.config().lacksTarget();
            TreeSet<ChunkId> all = new TreeSet<>();
            found.values().forEach(all::addAll);
            cursor =
                    found.values().stream()
                            .filter(chunks -> chunks.size() >= ScrubMessage.CHUNKS_MAX)
                            .map(List::getLast)
                            .min(Comparator.naturalOrder());
            isListed = cursor.map(end -> !isOrdered(end)).orElse(true);
            return cursor.map(end -> all.headSet(end, true)).orElse(all).stream()
                    .filter(this::isOrdered)
                    .toList();
        }

        private boolean isOrdered(ChunkId chunk) {
            return order.volume().map(chunk.volume()::equals).orElse(true);
        }

        private List<Piece> piecesOf(ChunkId chunk) {
            VolumeRecord volume = group.view().volumes().get(chunk.volume());
            if (volume == null) {
                return List.of(); // deleted; its chunks are being trimmed
            }
            int bytes =
                    Math.min(
                            volume.chunkBytes(),
                            chunk.isStripeMap() ? Sizes.PAYLOAD_BYTES_MAX : Integer.MAX_VALUE);
            BitSet blocks = new BitSet();
            blocks.set(0, bytes / Sizes.BLOCK_BYTES);
            List<BlockRange> ranges =
                    BlockRange.runs(chunk, blocks, settings.pieceBytes() / Sizes.BLOCK_BYTES);
            if (!order.deep()) {
                return List.of(
                        new Piece(
                                chunk,
                                ranges.get(Math.floorMod(record.lightPasses, ranges.size())),
                                true));
            }
            List<Piece> pieces = new ArrayList<>();
            ranges.forEach(range ->
                    pieces.add(
                            new Piece(
                                    chunk,
                                    range,
                                    !chunk.isStripeMap() && range.equals(ranges.getLast()))));
            if (chunk.isStripeMap()) {
                pieces.add(new Piece(chunk, null, true));
            }
            return pieces;
        }

        // ---- one piece

        @Override
        protected void visit(Piece piece, Step step) {
            LongConsumer done = bytes -> onCompared(piece, bytes, step);
            BlockRange range = piece.range();
            if (range == null) {
                checkFragments(piece.chunk(), done);
            } else if (environment.rules().has(Rule.SCRUB_POINT)) {
                gate.acquire(range, () -> onLocked(range, done));
            } else {
                inspect(range, done);
            }
        }

        private void onLocked(BlockRange range, LongConsumer done) {
            held = range;
            if (hasEnded()) {
                release();
            } else {
                repair.whenCommitted(range, () -> inspect(range, done));
            }
        }

        private void release() {
            BlockRange range = held;
            held = null;
            if (range != null) {
                gate.release(range);
            }
        }

        private void onCompared(Piece piece, long bytes, Step step) {
            if (!isActive()) {
                return;
            }
            if (piece.isLast()) {
                record.compared(order, piece.chunk());
                chunksDone++;
            }
            long now = nanos();
            var cost =
                    new ScrubBudget.Step(
                            bytes,
                            now - stepBeganNanos,
                            replica.device().space().usedBytes(),
                            now - record.dueNanos(order),
                            order.isForJob());
            step.doneAfter(budget.delayNanos(now, cost));
        }

        private void checkFragments(ChunkId map, LongConsumer done) {
            stepBeganNanos = nanos();
            stripes.check(
                    map,
                    found -> {
                        record.bytes += found.bytes();
                        record.damaged += found.damaged();
                        record.repaired += found.repaired();
                        environment.counters().scrubbedBytes.add(found.bytes());
                        found.unreadable().forEach(Scrub.this::reportUnrecoverable);
                        done.accept(Math.max(Sizes.BLOCK_BYTES, found.bytes()));
                    });
        }

        private void inspect(BlockRange range, LongConsumer done) {
            if (hasEnded()) {
                return;
            }
            stepBeganNanos = nanos();
            long epoch = primary.config().epoch();
            MemberQueries.Query<Inspection> query =
                    queries.send(
                            id -> new ScrubMessage.InspectHashes(group.id(), epoch, id, range),
                            found -> evaluate(range, found, done),
                            () -> inspect(range, done));
            inspections = query;
            replica.inspect(range, own -> query.onAnswer(query.id, environment.self(), own));
        }

        private void evaluate(
                BlockRange range, SortedMap<NodeId, Inspection> copies, LongConsumer done) {

            if (!primary.hasLease()) {
                // Another primary may be writing, in which case replicas differ legitimately.
                interrupt("another node may have become primary");
                return;
            }
            hasLackedTarget |= primary.config().lacksTarget();
            ArrayDeque<Repair> repairs = new ArrayDeque<>();
            for (var copy : copies.entrySet()) {
                if (copy.getValue().count() != range.count()) {
                    interrupt(copy.getKey() + " gave a wrong number of blocks");
                    return;
                }
            }
            for (int i = 0; i < range.count(); i++) {
                BlockRange block = new BlockRange(range.chunk(), range.first() + i, 1);
                ScrubDecision verdict = ScrubDecision.of(i, copies);
                record.damaged += verdict.damaged();
                environment.counters().corrupt.add(verdict.damaged());
                switch (verdict.kind()) {
                    case EQUAL -> {}
                    case REPAIR -> repairs.addLast(new Repair(block, verdict));
                    case REPAIR_INCONSISTENT -> {
                        // A replica that was copied from the primary meanwhile has no own vote.
                        if (repair.differences().protects(block)) {
                            onUndecided(block, copies, i);
                        } else {
                            reportInconsistent(
                                    block, copies, i, "repaired as " + verdict.sources());
                            repairs.addLast(new Repair(block, verdict));
                        }
                    }
                    case UNDECIDED -> onUndecided(block, copies, i);
                    case LOST -> {
                        reportUnrecoverable(block);
                        repair.suspects().add(block.chunk());
                    }
                }
            }
            long bytes = (long) range.count() * Sizes.BLOCK_BYTES;
            long storedBytes =
                    copies.values().stream().mapToLong(Scrub::storedBytes).max().orElse(0);
            record.bytes += bytes;
            environment.counters().scrubbedBytes.add(bytes);
            if (!environment.rules().has(Rule.REPAIR_HELD)) {
                release();
            }
            repair(repairs, () -> done.accept(storedBytes));
        }

        private void onUndecided(
                BlockRange block, SortedMap<NodeId, Inspection> copies, int index) {
            reportInconsistent(
                    block, copies, index, "not repaired, since the correct one is unknown");
            reportUnrecoverable(block);
            differing.add(block);
        }

        /**
         * Appends the correct contents as ordinary entries for all members, then unlocks the piece.
         */
        private void repair(ArrayDeque<Repair> repairs, Runnable done) {
            Repair next = repairs.pollFirst();
            if (next == null) {
                release();
                done.run();
            } else if (!primary.isWritable()) {
                interrupt("a device is too full to write repaired blocks");
            } else {
                repair.readFrom(
                        next.verdict.sources(),
                        next.block,
                        blocks -> {
                            if (!hasEnded()) {
                                write(next, blocks);
                                repair(repairs, done);
                            }
                        });
            }
        }

        private void write(Repair damaged, @Nullable Blocks blocks) {
            if (blocks != null && BlockHashes.shortOf(blocks, 0) == damaged.verdict.checksum()) {
                repairsOpen++;
                primary.appendContents(damaged.block, blocks, _ -> onRepaired());
            } else {
                LOG.warn(
                        "{}: {} could not be read from {}; the next pass tries again",
                        group.id(),
                        damaged.block,
                        damaged.verdict.sources());
            }
        }

        private void onRepaired() {
            record.repaired++;
            environment.counters().repaired.increment();
            if (--repairsOpen == 0 && afterRepairs != null && isActive()) {
                afterRepairs.run();
            }
        }
    }

    private static long storedBytes(Inspection copy) {
        long blocks =
                Arrays.stream(copy.checksums())
                        .filter(sum -> sum != Blocks.ABSENT && sum != Crc32c.OF_ZERO_BLOCK)
                        .count();
        return Math.max(1, blocks) * Sizes.BLOCK_BYTES;
    }

    private void reportInconsistent(
            BlockRange block, SortedMap<NodeId, Inspection> copies, int index, String what) {
        record.inconsistent++;
        environment.counters().inconsistent.increment();
        StringBuilder held = new StringBuilder();
        copies.forEach((node, inspection) ->
                held.append(
                        String.format(
                                ", %s %s",
                                node,
                                inspection.damaged().get(index)
                                        ? "damaged"
                                        : String.format(
                                                Locale.ROOT,
                                                "%08x",
                                                inspection.checksums()[index]))));
        LOG.error(
                "{}: INCONSISTENT: intact copies of {} differ, {}{}",
                group.id(),
                describe(block),
                what,
                held);
    }

    private void reportUnrecoverable(BlockRange block) {
        environment.counters().unrecoverable.increment();
        if (record.noteUnrecoverable(block.chunk(), block.first())) {
            LOG.error(
                    "{}: UNRECOVERABLE: no copy of {} is known to be correct",
                    group.id(),
                    describe(block));
        }
    }

    private String describe(BlockRange block) {
        VolumeRecord volume = group.view().volumes().get(block.chunk().volume());
        if (volume == null) {
            return block.toString();
        }
        long offset =
                block.chunk().index() * volume.chunkBytes()
                        + (long) block.first() * Sizes.BLOCK_BYTES;
        return "4096 bytes at " + offset + " of volume " + volume.name();
    }
}
