package io.ashlar.replication.group.maintenance;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.LayerGarbage;
import io.ashlar.replication.group.blocks.LayerMerge;
import io.ashlar.replication.group.jobs.Pacer;
import io.ashlar.replication.group.jobs.TermWork;
import io.ashlar.replication.group.shared.Pace;
import io.ashlar.replication.group.shared.VolumeReaders;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frees the unreferenced blocks of one chunk at a time, and merges its layers
 * (docs/dev/protocol.md, "Reclaim" and "Merged layers"). Each phase is committed before the next
 * begins:
 *
 * <ol>
 *   <li>drop the garbage from the stripe map;
 *   <li>copy the blocks that move;
 *   <li>trim the garbage;
 *   <li>trim the blocks that have moved, which would otherwise expose that garbage.
 * </ol>
 *
 * Callbacks are not run after the term has ended. Owned by the group's shard.
 */
final class ChunkReclaim extends TermWork {
    /** Blocks that are copied, or ranges that are trimmed, before a commit is awaited. */
    private static final int BATCH = 64;

    private static final int INSPECT_BLOCKS_MAX = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /**
     * @param overwritten the target layer's garbage that the copy replaces
     */
    private record Copy(BlockRange from, long target, BitSet overwritten) {}

    /** The remaining work on a chunk. */
    private static final class Plan {
        final ChunkIndex chunk;
        final VolumeId volume;
        final Deque<Copy> copies = new ArrayDeque<>();

        /** Garbage in the first layer, which may not be allocated. */
        final Deque<BlockRange> doubtful = new ArrayDeque<>();

        final Deque<BlockRange> garbage = new ArrayDeque<>();
        final Deque<BlockRange> moved = new ArrayDeque<>();

        /** The stripe map without the garbage; null if it has none. */
        @Nullable StripeMap map;

        boolean isCancelled;

        Plan(ChunkIndex chunk) {
            this.chunk = chunk;
            this.volume = chunk.id().volume();
        }

        /** Trims the garbage that the copy would have overwritten. */
        void skip(Copy copy) {
            if (!isCancelled) {
                ChunkId target = copy.from().chunk().in(copy.target());
                (target.isOfFirstLayer() ? doubtful : garbage)
                        .addAll(BlockRange.runs(target, copy.overwritten(), BATCH));
            }
        }

        boolean isEmpty() {
            return map == null
                    && copies.isEmpty()
                    && doubtful.isEmpty()
                    && garbage.isEmpty()
                    && moved.isEmpty();
        }
    }

    /** Gets the chunks whose merge has to wait. */
    private final WrittenChunks later;

    private final Pacer pacer;

    private @Nullable Plan current;

    ChunkReclaim(TermWork term, WrittenChunks later) {
        super(term);
        this.later = later;
        this.pacer = new Pacer(group);
    }

    /**
     * @param discarded if not null, only these blocks are freed, and nothing is merged
     */
    void run(ChunkId id, @Nullable BitSet discarded, Runnable then) {
        long newest = newestLayer(id.volume());
        environment.counters().layerScans.increment();
        maps.lock(
                id,
                (chunk, unlock) -> {
                    if (!primary.isServing()) {
                        return;
                    }
                    if (newest != newestLayer(id.volume())
                            && environment.rules().has(Rule.MERGE_LOOKUP)) {
                        // The lookup may lack the last writes to the layer that is now frozen.
                        unlock.run();
                        run(id, discarded, then);
                        return;
                    }
                    Runnable end =
                            () -> {
                                unlock.run();
                                then.run();
                            };
                    Plan plan = plan(id.volume(), id.index(), chunk, discarded);
                    if (plan.isEmpty()) {
                        end.run();
                    } else {
                        primary.afterOlderLeases(() -> execute(plan, end));
                    }
                });
    }

    /** 0 for a deleted volume. */
    private long newestLayer(VolumeId id) {
        VolumeRecord volume = group.view().volumes().get(id);
        return volume == null ? 0 : volume.layer();
    }

    /** Stops the work on a volume that has left the pool; its chunks are {@link Sweep}'s now. */
    void cancel(VolumeId volume) {
        Plan plan = current;
        if (plan != null && plan.volume.equals(volume)) {
            plan.isCancelled = true;
            List.of(plan.copies, plan.doubtful, plan.garbage, plan.moved).forEach(Deque::clear);
        }
    }

    void close() {
        pacer.close();
    }

    private Plan plan(VolumeId id, long index, ChunkIndex found, @Nullable BitSet discarded) {
        Plan plan = new Plan(found);
        current = plan;
        VolumeRecord volume = group.view().volumes().get(id);
        if (volume == null || volume.pool() != group.id().pool()) {
            return plan; // Sweep frees these
        }
        int blocks = volume.chunkBlocks();
        VolumeReaders readers =
                environment.rules().has(Rule.RECLAIM_UNSEEN)
                        ? group.readersOf(volume)
                        : VolumeReaders.of(volume, List.of(volume.layers().layers(id)));
        SortedMap<Long, BitSet> garbage =
                LayerGarbage.of(id, index, blocks, found.all(), readers.spans())
                        .headMap(volume.layer());
        if (discarded != null) {
            garbage.values().forEach(unseen -> unseen.and(discarded));
        }
        StripeMap live = found.map().without(garbage);
        if (!live.equals(found.map()) && environment.rules().has(Rule.RECLAIM_STRIPES)) {
            plan.map = live;
        }
        ChunkLayers chunk = found.replicated();
        garbage.keySet()
                .removeIf(layer ->
                        layer == ChunkId.FIRST_LAYER
                                ? !chunk.hasFirst()
                                : !chunk.above().containsKey(layer));
        garbage.forEach((layer, unseen) -> unseen.and(chunk.above().getOrDefault(layer, unseen)));
        if (discarded == null && !primary.acceptsBackgroundWrites()) {
            later.add(id, index);
        } else if (discarded == null && !found.isLost()) {
            NavigableSet<Long> bounds =
                    environment.rules().has(Rule.MERGE_BOUNDS) ? readers.bounds() : new TreeSet<>();
            for (LayerMerge move :
                    LayerMerge.plan(blocks, chunk, garbage, bounds, volume.layer())) {
                BitSet unseen = garbage.getOrDefault(move.target(), new BitSet());
                ChunkId source = new ChunkId(id, move.source(), index);
                for (BlockRange run : BlockRange.runs(source, move.blocks(), BATCH)) {
                    BitSet overwritten = new BitSet();
                    overwritten.set(run.first(), run.end());
                    overwritten.and(unseen);
                    plan.copies.add(new Copy(run, move.target(), overwritten));
                }
                unseen.andNot(move.blocks());
            }
        }
        garbage.forEach((layer, unseen) -> {
            ChunkId holder = new ChunkId(id, layer, index);
            if (holder.isOfFirstLayer() && discarded == null && unseen.cardinality() < blocks) {
                plan.doubtful.addAll(BlockRange.runs(holder, unseen, INSPECT_BLOCKS_MAX));
            } else {
                plan.garbage.addAll(BlockRange.runs(holder, unseen, blocks));
            }
        });
        return plan;
    }

    private void execute(Plan plan, Runnable then) {
        StripeMap map = plan.map;
        if (map != null) {
            plan.map = null;
            afterEarlierIo(() ->
                    maps.replace(
                            plan.chunk, map, () -> !plan.isCancelled, _ -> execute(plan, then)));
        } else if (!plan.copies.isEmpty()) {
            pacer.start(Pace.MERGE, () -> copy(plan, BATCH, nanos(), () -> execute(plan, then)));
        } else if (!plan.doubtful.isEmpty()) {
            inspect(plan, () -> execute(plan, then));
        } else if (plan.isEmpty()) {
            then.run();
        } else {
            Runnable trimMoved = () -> trim(plan.moved, primary::appendTrimOfMoved, then);
            afterEarlierIo(() -> trim(plan.garbage, this::appendTrim, trimMoved));
        }
    }

    /**
     * The lookup may have seen a host's write that can still be lost, and a read may have missed
     * it.
     */
    private void afterEarlierIo(Runnable then) {
        primary.afterCommit(() -> primary.afterReads(then));
    }

    // ---- copies

    private void copy(Plan plan, int blocksLeft, long beganNanos, Runnable then) {
        if (!primary.isServing()) {
            return;
        }
        if (!primary.acceptsBackgroundWrites()) {
            plan.copies.clear();
            later.add(plan.volume, plan.chunk.id().index());
        }
        Copy copy = blocksLeft > 0 ? plan.copies.poll() : null;
        if (copy == null) {
            primary.afterCommit(() -> pacer.pause(Pace.MERGE, beganNanos, then));
            return;
        }
        BlockRange from = copy.from();
        Runnable next = () -> copy(plan, blocksLeft - from.count(), beganNanos, then);
        Consumer<@Nullable Blocks> onRead =
                blocks -> {
                    gate.release(from);
                    if (blocks == null) {
                        plan.skip(copy); // lost blocks stay in their layer
                        next.run();
                    } else if (blocks.hasAbsent()) {
                        next.run(); // the target's blocks may be visible
                    } else {
                        write(plan, copy, blocks, next);
                    }
                };
        gate.acquire(from, () -> repair.readToMove(from, onRead));
    }

    private void write(Plan plan, Copy copy, Blocks blocks, Runnable then) {
        BlockRange from = copy.from();
        BlockRange to = new BlockRange(from.chunk().in(copy.target()), from.first(), from.count());
        gate.acquire(
                to,
                () -> {
                    if (primary.isServing() && !plan.isCancelled) {
                        primary.appendContents(to, blocks, null);
                        environment.counters().mergedBytes.add(blocks.data().length());
                        plan.moved.add(from);
                    }
                    gate.release(to);
                    then.run();
                });
    }

    // ---- trims

    /** The index does not record which blocks a first layer has. */
    private void inspect(Plan plan, Runnable then) {
        BlockRange range = plan.doubtful.remove();
        replica.device()
                .inspect(
                        group.id(),
                        range,
                        group.shard(),
                        found -> {
                            if (isAllocated(found) && !plan.isCancelled) {
                                plan.garbage.add(range);
                            }
                            if (primary.isServing()) {
                                then.run();
                            }
                        });
    }

    private static boolean isAllocated(Inspection found) {
        for (int checksum : found.checksums()) {
            if (checksum != Crc32c.OF_ZERO_BLOCK) {
                return true;
            }
        }
        return !found.damaged().isEmpty();
    }

    private void appendTrim(BlockRange range) {
        primary.append(LogEntry.Kind.TRIM, range, Blocks.checksummed(Payload.EMPTY), null);
    }

    /** Runs {@code then} when all trims are committed. */
    private void trim(Deque<BlockRange> ranges, Consumer<BlockRange> append, Runnable then) {
        if (ranges.isEmpty()) {
            then.run();
        } else {
            trim(ranges, append, BATCH, nanos(), () -> trim(ranges, append, then));
        }
    }

    private void trim(
            Deque<BlockRange> ranges,
            Consumer<BlockRange> append,
            int left,
            long beganNanos,
            Runnable then) {
        BlockRange range = left > 0 ? ranges.poll() : null;
        if (range == null) {
            primary.afterCommit(() -> pacer.pause(Pace.YIELDING, beganNanos, then));
            return;
        }
        gate.acquire(
                range,
                () -> {
                    boolean isServing = primary.isServing();
                    if (isServing) {
                        append.accept(range);
                    }
                    gate.release(range);
                    if (isServing) {
                        trim(ranges, append, left - 1, beganNanos, then);
                    }
                });
    }
}
