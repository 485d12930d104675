package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.ScrubBudget;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.ScrubMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a group's replicas piece by piece and repairs differences (docs/protocol.md, "Scrub").
 * Each piece is compared at a single point in the log: it is locked, as for a catch-up copy, and
 * all its entries are committed, so every member must have the same contents. It is unlocked once
 * the repairs are appended.
 *
 * <p>A light pass checks that every chunk exists on every member and compares one piece of each, a
 * different one each pass. A deep pass compares everything. A member that times out ends the pass,
 * and blocks nothing else. Lives for one term. Owned by the group's shard.
 */
public final class Scrub implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);

    /** The state of a running pass. */
    private static final class Pass {
        final ScrubRecord.Order order;
        final ScrubBudget.Lane lane;

        /** Whether the present piece is compared by hashes, not by checksums. */
        boolean isByHashes;

        final ArrayDeque<ChunkId> chunks = new ArrayDeque<>();
        Optional<ChunkId> after;
        boolean isListed;
        @Nullable ChunkId chunk;
        int nextBlock;
        int endBlock;

        /** Whether the chunk is a stripe map whose fragments have yet to be verified. */
        boolean hasFragments;

        long chunksDone;
        long stepBeganNanos;
        long stepBytes;

        /** Uncommitted repair entries. The pass completes only when they are committed. */
        int repairsOpen;

        Pass(ScrubRecord.Order order, ScrubBudget.Lane lane, Optional<ChunkId> after) {
            this.order = order;
            this.after = after;
            this.lane = lane;
        }
    }

    /** A query sent to all members, and their replies. */
    private static final class Query<T> {
        final long id;
        final SortedMap<NodeId, ProcessId> asked;
        final SortedMap<NodeId, T> answers = new TreeMap<>();
        final Consumer<SortedMap<NodeId, T>> then;
        final Runnable again;
        final long sentNanos;

        Query(
                long id,
                SortedMap<NodeId, ProcessId> asked,
                long sentNanos,
                Consumer<SortedMap<NodeId, T>> then,
                Runnable again) {
            this.id = id;
            this.asked = asked;
            this.sentNanos = sentNanos;
            this.then = then;
            this.again = again;
        }
    }

    private record Repair(BlockRange block, ScrubDecision verdict) {}

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final Shard shard;
    private final RangeLock gate;
    private final BlockRepair repair;
    private final ScrubBudget budget;
    private final ScrubSettings settings;
    private final ScrubRecord record;
    private final StripeCheck.Checker stripes;
    private final NodeId self;
    private @Nullable Pass pass;
    private @Nullable Query<List<ChunkId>> lists;
    private @Nullable Query<Inspection> inspections;
    private @Nullable BlockRange held;
    private long nextId = 1;
    private boolean closed;

    public Scrub(
            PrimaryTerm primary,
            GroupContext group,
            RangeLock gate,
            BlockRepair repair,
            ScrubRecord record,
            StripeCheck.Checker stripes) {
        this.stripes = stripes;
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.shard = group.shard();
        this.gate = gate;
        this.repair = repair;
        this.budget = group.environment().scrub();
        this.settings = budget.settings();
        this.record = record;
        this.self = group.environment().self().node();
        stripes.onCleared(record::forgetUnrecoverable);
        budget.historyOf(group.id())
                .ifPresent(history -> record.adopt(history, group.environment().clock().nanos()));
    }

    public ScrubStatus status(long nowNanos) {
        Pass running = pass;
        return record.status(
                nowNanos,
                running == null ? null : running.order,
                running == null ? 0 : running.chunksDone);
    }

    @Override
    public void close() {
        closed = true;
        stop();
    }

    private void stop() {
        if (pass != null) {
            pass.lane.end(pass.order.isForJob());
            pass = null;
        }
    }

    // ---- passes

    @Override
    public void onTick(long nowNanos) {
        if (pass == null) {
            ScrubRecord.Order due = primary.isServing() ? record.due(nowNanos) : null;
            if (due != null) {
                tryToBegin(due, nowNanos);
            }
            return;
        }
        checkAnswers(lists, nowNanos);
        checkAnswers(inspections, nowNanos);
    }

    /** A scheduled pass may wait for its turn for days, so the checks of idle groups start it. */
    @Override
    public boolean isIdle(long nowNanos) {
        return pass == null && !record.isOrderDue(nowNanos);
    }

    private void tryToBegin(ScrubRecord.Order order, long nowNanos) {
        ScrubBudget.Lane lane = budget.of(replica.device().id());
        boolean may =
                order.isForJob()
                        ? lane.beginRequested()
                        : lane.beginScheduled(group.id(), record.dueNanos(order), nowNanos);
        if (!may) {
            return;
        }
        record.begin(order);
        // A volume's chunks are contiguous in the listing.
        Optional<ChunkId> after = order.volume().flatMap(volume -> ChunkId.before(volume, 0));
        pass = new Pass(order, lane, record.comparedTo(order).or(() -> after));
        LOG.debug("{}: scrub begins, {}", group.id(), order);
        list(pass);
    }

    private void end(Pass ended, @Nullable String problem) {
        if (pass != ended) {
            return;
        }
        stop();
        lists = null;
        inspections = null;
        release();
        long now = environment.clock().nanos();
        if (problem == null) {
            record.ended(ended.order, now);
            if (ended.order.isForJob()) {
                group.finishJob(ended.order.job());
            }
        } else {
            LOG.info("{}: the scrub ends early: {}", group.id(), problem);
            record.interrupted(problem, now);
        }
    }

    private void release() {
        BlockRange range = held;
        held = null;
        if (range != null) {
            gate.release(range);
        }
    }

    // ---- queries

    private SortedMap<NodeId, ProcessId> members() {
        SortedMap<NodeId, ProcessId> members = new TreeMap<>();
        for (Member member : primary.config().members().values()) {
            members.put(member.node(), member.process());
        }
        return members;
    }

    private <T> Query<T> sendQuery(
            LongFunction<GroupMessage> message,
            Consumer<SortedMap<NodeId, T>> then,
            Runnable again) {
        Query<T> query = new Query<>(nextId++, members(), environment.clock().nanos(), then, again);
        for (NodeId node : query.asked.keySet()) {
            if (!node.equals(self)) {
                primary.send(node, message.apply(query.id));
            }
        }
        return query;
    }

    /** Ends the pass if a member has timed out. Repeats the query if the membership has changed. */
    private void checkAnswers(@Nullable Query<?> query, long nowNanos) {
        Pass running = pass;
        if (query == null || running == null) {
            return;
        }
        if (!query.asked.equals(members())) {
            query.again.run();
        } else if (nowNanos - query.sentNanos > settings.patienceNanos()) {
            List<NodeId> silent = new ArrayList<>(query.asked.keySet());
            silent.removeAll(query.answers.keySet());
            end(running, silent + " did not answer in time");
        }
    }

    private <T> void answered(@Nullable Query<T> query, long id, ProcessId from, T answer) {
        if (query != null && query.id == id && from.equals(query.asked.get(from.node()))) {
            query.answers.put(from.node(), answer);
            if (query.answers.size() == query.asked.size()) {
                if (query.asked.equals(members())) {
                    query.then.accept(query.answers);
                } else {
                    query.again.run();
                }
            }
        }
    }

    public void onChunks(ProcessId from, ScrubMessage.Chunks answer) {
        if (answer.epoch() >= primary.primaryEpoch()) {
            answered(lists, answer.scrubId(), from, answer.chunks());
        }
    }

    public void onInspected(ProcessId from, ScrubMessage.Inspected answer) {
        if (answer.epoch() >= primary.primaryEpoch()) {
            answered(inspections, answer.scrubId(), from, answer.inspection());
        }
    }

    // ---- chunks

    private void list(Pass running) {
        Query<List<ChunkId>> query =
                sendQuery(
                        id ->
                                new ScrubMessage.ListChunks(
                                        group.id(), primary.config().epoch(), id, running.after),
                        found -> merge(running, found),
                        () -> list(running));
        lists = query;
        replica.device()
                .chunks(
                        group.id(),
                        running.after,
                        ScrubMessage.CHUNKS_MAX,
                        shard,
                        own -> answered(lists, query.id, environment.self(), own));
    }

    /** Merges the members' chunk lists, up to the point that all of them have reached. */
    private void merge(Pass running, SortedMap<NodeId, List<ChunkId>> found) {
        lists = null;
        TreeSet<ChunkId> all = new TreeSet<>();
        ChunkId end = null;
        for (List<ChunkId> chunks : found.values()) {
            all.addAll(chunks);
            boolean isCut = chunks.size() >= ScrubMessage.CHUNKS_MAX;
            if (isCut && (end == null || chunks.getLast().compareTo(end) < 0)) {
                end = chunks.getLast();
            }
        }
        running.isListed = end == null;
        running.chunks.addAll(end == null ? all : all.headSet(end, true));
        running.after = Optional.ofNullable(end);
        next(running);
    }

    /**
     * Advances to the next piece. Nothing is locked here, so this is the only place where a
     * cancelled pass may stop.
     */
    private void next(Pass running) {
        while (!closed && pass == running) {
            if (!record.isWanted(running.order)) {
                stop();
                return;
            }
            ChunkId chunk = running.chunk;
            if (chunk != null && running.nextBlock < running.endBlock) {
                int blocks = settings.pieceBytes() / Sizes.BLOCK_BYTES;
                int count = Math.min(blocks, running.endBlock - running.nextBlock);
                hold(running, new BlockRange(chunk, running.nextBlock, count));
                return;
            }
            if (chunk != null && running.hasFragments) {
                checkFragments(running, chunk);
                return;
            }
            if (chunk != null) {
                record.compared(running.order, chunk);
                running.chunk = null;
                running.chunksDone++;
            } else if (!running.chunks.isEmpty()) {
                take(running, running.chunks.removeFirst());
            } else if (running.isListed && running.repairsOpen > 0) {
                return; // the last repair resumes from here
            } else if (running.isListed) {
                end(running, null);
            } else {
                list(running);
                return;
            }
        }
    }

    private void take(Pass running, ChunkId chunk) {
        if (running.order.volume().isPresent()
                && !running.order.volume().get().equals(chunk.volume())) {
            if (running.order.volume().get().compareTo(chunk.volume()) < 0) {
                running.chunks.clear();
                running.isListed = true;
            }
            return;
        }
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        if (volume == null) {
            return; // deleted; its chunks are being trimmed
        }
        int blocks =
                Math.min(
                                volume.chunkBytes(),
                                chunk.isStripeMap() ? Sizes.PAYLOAD_BYTES_MAX : Integer.MAX_VALUE)
                        / Sizes.BLOCK_BYTES;
        int pieceBlocks = Math.min(blocks, settings.pieceBytes() / Sizes.BLOCK_BYTES);
        int pieces = (blocks + pieceBlocks - 1) / pieceBlocks;
        running.chunk = chunk;
        running.hasFragments = running.order.deep() && chunk.isStripeMap();
        running.nextBlock =
                running.order.deep() ? 0 : Math.floorMod(record.lightPasses, pieces) * pieceBlocks;
        running.endBlock =
                running.order.deep() ? blocks : Math.min(blocks, running.nextBlock + pieceBlocks);
    }

    private void checkFragments(Pass running, ChunkId map) {
        running.hasFragments = false;
        running.stepBeganNanos = environment.clock().nanos();
        stripes.check(
                map,
                found -> {
                    record.bytes += found.bytes();
                    record.damaged += found.damaged();
                    record.repaired += found.repaired();
                    environment.counters().scrubbedBytes.add(found.bytes());
                    found.unreadable().forEach(this::reportUnrecoverable);
                    running.stepBytes = Math.max(Sizes.BLOCK_BYTES, found.bytes());
                    throttle(running);
                });
    }

    // ---- pieces

    private void hold(Pass running, BlockRange range) {
        if (!environment.rules().has(Rule.SCRUB_POINT)) {
            inspect(running, range);
            return;
        }
        gate.acquire(
                range,
                () -> {
                    held = range;
                    repair.whenCommitted(range, () -> inspect(running, range));
                });
    }

    private void inspect(Pass running, BlockRange range) {
        if (closed || pass != running) {
            return;
        }
        running.stepBeganNanos = environment.clock().nanos();
        running.isByHashes =
                group.view().versions().active() >= ScrubMessage.InspectHashes.FORMAT_VERSION;
        long epoch = primary.config().epoch();
        Query<Inspection> query =
                sendQuery(
                        id ->
                                running.isByHashes
                                        ? new ScrubMessage.InspectHashes(
                                                group.id(), epoch, id, range)
                                        : new ScrubMessage.Inspect(group.id(), epoch, id, range),
                        found -> evaluate(running, range, found),
                        () -> inspect(running, range));
        inspections = query;
        replica.inspect(
                range,
                running.isByHashes,
                own -> answered(inspections, query.id, environment.self(), own));
    }

    private void evaluate(Pass running, BlockRange range, SortedMap<NodeId, Inspection> copies) {
        inspections = null;
        if (!primary.hasLease()) {
            // Another primary may be writing, in which case replicas differ legitimately.
            end(running, "another node may have become primary");
            return;
        }
        ArrayDeque<Repair> repairs = new ArrayDeque<>();
        for (var copy : copies.entrySet()) {
            if (copy.getValue().count() != range.count()) {
                end(running, copy.getKey() + " gave a wrong number of blocks");
                return;
            }
        }
        for (int i = 0; i < range.count(); i++) {
            BlockRange block = new BlockRange(range.chunk(), range.first() + i, 1);
            ScrubDecision verdict = ScrubDecision.of(i, self, copies);
            record.damaged += verdict.damaged();
            environment.counters().corrupt.add(verdict.damaged());
            switch (verdict.kind()) {
                case EQUAL -> {}
                case REPAIR -> repairs.addLast(new Repair(block, verdict));
                case REPAIR_INCONSISTENT -> {
                    reportInconsistent(block, copies, i, "repaired as " + verdict.sources());
                    repairs.addLast(new Repair(block, verdict));
                }
                case UNDECIDED -> {
                    reportInconsistent(
                            block, copies, i, "not repaired, since the correct one is unknown");
                    reportUnrecoverable(block);
                }
                case LOST -> {
                    reportUnrecoverable(block);
                    repair.suspects().add(block.chunk());
                }
            }
        }
        long bytes = (long) range.count() * Sizes.BLOCK_BYTES;
        running.stepBytes = copies.values().stream().mapToLong(Scrub::storedBytes).max().orElse(0);
        record.bytes += bytes;
        environment.counters().scrubbedBytes.add(bytes);
        if (!environment.rules().has(Rule.REPAIR_HELD)) {
            release();
        }
        repair(running, range, repairs);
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
            LOG.error("{}: UNRECOVERABLE: no member has {} intact", group.id(), describe(block));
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

    /** Appends the correct contents as ordinary entries for all members, then unlocks the piece. */
    private void repair(Pass running, BlockRange range, ArrayDeque<Repair> repairs) {
        if (closed || pass != running) {
            return;
        }
        Repair next = repairs.pollFirst();
        if (next == null) {
            release();
            running.nextBlock = range.end();
            throttle(running);
            return;
        }
        if (!primary.isWritable()) {
            end(running, "a device is too full to write repaired blocks");
            return;
        }
        repair.readFrom(
                next.verdict.sources(),
                next.block,
                blocks -> {
                    if (blocks != null && sumOf(running, blocks) == next.verdict.checksum()) {
                        running.repairsOpen++;
                        primary.appendContents(next.block, blocks, _ -> onRepaired(running));
                    } else {
                        LOG.warn(
                                "{}: {} could not be read from {}; the next pass tries" + " again",
                                group.id(),
                                next.block,
                                next.verdict.sources());
                    }
                    repair(running, range, repairs);
                });
    }

    private static int sumOf(Pass running, Blocks block) {
        return running.isByHashes ? BlockHashes.shortOf(block, 0) : block.checksums()[0];
    }

    private void onRepaired(Pass running) {
        record.repaired++;
        environment.counters().repaired.increment();
        running.repairsOpen--;
        boolean isDone = running.isListed && running.chunks.isEmpty() && running.chunk == null;
        if (isDone && running.repairsOpen == 0) {
            next(running);
        }
    }

    private void throttle(Pass running) {
        long now = environment.clock().nanos();
        ScrubBudget.Step step =
                new ScrubBudget.Step(
                        running.stepBytes,
                        now - running.stepBeganNanos,
                        replica.device().space().usedBytes(),
                        now - record.dueNanos(running.order),
                        running.order.isForJob());
        shard.schedule(running.lane.delayNanos(now, step), () -> next(running));
    }
}
