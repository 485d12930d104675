package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.ReedSolomon;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.LayerGarbage;
import io.ashlar.replication.group.blocks.StripeRows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One round of encoding a locked chunk (docs/dev/protocol.md, "Encoding"). It collects the live
 * blocks of stripes that are sparse, partly unreadable or have another code, and the cold
 * replicated blocks. If they are enough, it stores them as new stripes, commits the map, and trims
 * the replicas. Otherwise it writes the stripes' blocks back to their layers, and then drops the
 * stripes. Owned by the group's shard.
 */
final class ChunkCoder {
    /** Fewer blocks stay replicated, or a quarter of a small chunk. */
    private static final int STRIPE_BLOCKS_MIN = 64;

    /** Soft limit of the blocks that a round holds in memory. */
    private static final int ROUND_BLOCKS = 1024;

    /** Entries that are appended before a commit is awaited. */
    private static final int BATCH = 64;

    enum Outcome {
        /** Nothing is left to do. */
        SETTLED,
        /** It has changed the chunk, and another round may change more. */
        CHANGED,
        /** Fragments could not be read or stored, or the group accepts no writes. */
        FAILED
    }

    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final VolumeRecord volume;
    private final FragmentWrites writes;
    private final @Nullable ErasureCode code;
    private final Consumer<Outcome> done;
    private final NavigableMap<Long, BitSet> encoded;
    private final List<Stripe> rewritten = new ArrayList<>();
    private final List<Stripe> remnants = new ArrayList<>();
    private final LiveBlocks ofStripes = new LiveBlocks();
    private LiveBlocks ofReplica = new LiveBlocks();

    /**
     * Replicated blocks that a stripe has already: a former primary stopped before it trimmed them.
     */
    private final TreeMap<Long, BitSet> duplicates = new TreeMap<>();

    private boolean hasFailed;
    private long movedBytes;

    /**
     * @param ended also receives the bytes of the fragments that were read and written
     */
    ChunkCoder(
            CodingTerm term,
            ChunkIndex chunk,
            VolumeRecord volume,
            ObjLongConsumer<Outcome> ended) {
        this.term = term;
        this.chunk = chunk;
        this.volume = volume;
        done = outcome -> ended.accept(outcome, movedBytes);
        writes = new FragmentWrites(term, chunk.id());
        code = writes.coding.code().orElse(null);
        encoded = chunk.map().blocks();
    }

    /**
     * @param coldBelow replicated blocks of older layers are encoded; they were frozen before the
     *     lookup
     * @param undecodable fragments of the stripes that have unreadable blocks
     */
    void start(long coldBelow, Set<Fragment> undecodable) {
        Deque<Stripe> due =
                chunk.map().stripes().stream()
                        .filter(stripe -> !stripe.isTombstone())
                        .filter(stripe ->
                                stripe.isSparse()
                                        || !stripe.code().equals(code)
                                        || stripe.fragments().stream()
                                                .anyMatch(undecodable::contains))
                        .collect(Collectors.toCollection(ArrayDeque::new));
        readStripes(
                due, () -> readReplica(code == null ? new ArrayDeque<>() : coldRanges(coldBelow)));
    }

    private int chunkBlocks() {
        return volume.chunkBlocks();
    }

    // ---- collecting blocks

    private void readStripes(Deque<Stripe> due, Runnable then) {
        Stripe stripe = due.poll();
        if (stripe == null || ofStripes.count() + stripe.liveBlocks() > ROUND_BLOCKS) {
            then.run();
            return;
        }
        readFragments(stripe, new ArrayList<>(), () -> readStripes(due, then));
    }

    private void readFragments(Stripe stripe, List<Blocks> data, Runnable then) {
        if (data.size() == stripe.code().data()) {
            collect(stripe, stripe, data);
            then.run();
            return;
        }
        term.read(
                chunk.id(),
                stripe,
                data.size(),
                result -> {
                    Blocks blocks = result.blocks();
                    if (blocks != null) {
                        data.add(blocks);
                        readFragments(stripe, data, then);
                    } else if (result.isLost() || !result.damaged().isEmpty()) {
                        term.readRows(
                                chunk.id(),
                                stripe,
                                rows -> {
                                    salvage(stripe, rows);
                                    then.run();
                                });
                    } else {
                        hasFailed = true;
                        then.run();
                    }
                });
    }

    /** The unreadable blocks stay in a remnant of the stripe, in case a device returns. */
    private void salvage(Stripe stripe, StripeRows.Result rows) {
        Stripe readable = stripe.without(stripe.blocksAt(rows.unreadable()::get));
        Stripe remnant =
                stripe.without(stripe.blocksAt(position -> !rows.unreadable().get(position)));
        hasFailed |= !remnant.blocksAt(position -> !rows.lost().get(position)).isEmpty();
        if (!readable.extents().isEmpty()) {
            collect(stripe, readable, rows.data());
            if (!remnant.extents().isEmpty()) {
                remnants.add(remnant);
            }
        }
        if (!term.suspects.isKnown(chunk.id())) {
            term.suspects.add(chunk.id());
        }
    }

    private void collect(Stripe stripe, Stripe readable, List<Blocks> data) {
        Blocks all = Blocks.joined(data);
        for (Stripe.Extent extent : readable.extents()) {
            for (int taken = 0; taken < extent.count(); taken += Fragment.BLOCKS_MAX) {
                ofStripes.add(
                        extent.layer(),
                        extent.first() + taken,
                        all.part(
                                extent.position() + taken,
                                Math.min(Fragment.BLOCKS_MAX, extent.count() - taken)));
            }
        }
        movedBytes += all.data().length();
        rewritten.add(stripe);
    }

    /** The map without the stripes that were read, and with new ones. */
    private StripeMap mapWith(List<Stripe> added) {
        return chunk.map().replacing(rewritten, remnants).replacing(List.of(), added);
    }

    /** The replicated blocks of cold layers that some reader sees. */
    private Deque<BlockRange> coldRanges(long coldBelow) {
        ChunkId id = chunk.id();
        TreeMap<Long, BitSet> cold = new TreeMap<>();
        chunk.replicated().above().forEach((layer, has) -> cold.put(layer, (BitSet) has.clone()));
        if (chunk.replicated().hasFirst()) {
            cold.computeIfAbsent(ChunkId.FIRST_LAYER, _ -> new BitSet()).set(0, chunkBlocks());
        }
        SortedMap<Long, BitSet> garbage =
                LayerGarbage.of(
                        id.volume(),
                        id.index(),
                        chunkBlocks(),
                        chunk.all(),
                        term.group.readersOf(volume).spans());
        Deque<BlockRange> ranges = new ArrayDeque<>();
        cold.headMap(coldBelow)
                .forEach((layer, has) -> {
                    has.andNot(garbage.getOrDefault(layer, new BitSet()));
                    ranges.addAll(BlockRange.runs(id.in(layer), has, Fragment.BLOCKS_MAX));
                });
        return ranges;
    }

    private void readReplica(Deque<BlockRange> ranges) {
        BlockRange range = ranges.poll();
        if (range == null || ofStripes.count() + ofReplica.count() >= ROUND_BLOCKS) {
            // The stripe of a damaged chunk may no longer have what the replica has.
            trim(term.suspects.isKnown(chunk.id()) ? Map.of() : duplicates, this::store);
            return;
        }
        term.gate.acquire(
                range,
                () ->
                        term.repair.readToMove(
                                range,
                                blocks -> {
                                    term.gate.release(range);
                                    if (blocks != null) { // Lost blocks stay in their layer.
                                        collect(range, blocks);
                                    }
                                    readReplica(ranges);
                                }));
    }

    /** Zeros take no space, so they stay replicated. */
    private void collect(BlockRange range, Blocks blocks) {
        long layer = range.chunk().layer();
        BitSet known = encoded.getOrDefault(layer, new BitSet());
        BitSet fresh = new BitSet();
        for (int block = range.first(); block < range.end(); block++) {
            int at = block - range.first();
            if (!blocks.isZero(at) && !blocks.isAbsent(at)) {
                (known.get(block) ? duplicates.computeIfAbsent(layer, _ -> new BitSet()) : fresh)
                        .set(block);
            }
        }
        for (BlockRange run : BlockRange.runs(range.chunk(), fresh, range.count())) {
            ofReplica.add(
                    layer, run.first(), blocks.part(run.first() - range.first(), run.count()));
        }
    }

    // ---- storing them

    private void store() {
        int count = ofStripes.count() + ofReplica.count();
        // A small stripe frees space on every device, whereas replicas need some.
        int countMin =
                rewritten.isEmpty() || term.primary.hasHeadroom()
                        ? Math.min(STRIPE_BLOCKS_MIN, chunkBlocks() / 4)
                        : 1;
        if (code != null && count >= countMin) {
            encode(code);
        } else if (!rewritten.isEmpty()) {
            decode();
        } else {
            done.accept(hasFailed ? Outcome.FAILED : Outcome.SETTLED);
        }
    }

    private void encode(ErasureCode with) {
        LiveBlocks all = new LiveBlocks();
        all.addAll(ofStripes);
        all.addAll(ofReplica);
        Deque<LiveBlocks.Packed> packed = new ArrayDeque<>(all.pack(with));
        if (fits(with, packed)) {
            noteFreedSpace();
            encode(with, packed, new ArrayList<>());
        } else if (rewritten.isEmpty()) {
            done.accept(Outcome.SETTLED);
        } else {
            decode();
        }
    }

    private void noteFreedSpace() {
        for (Stripe stripe : rewritten) {
            stripe.fragments().stream()
                    .filter(each ->
                            remnants.stream().noneMatch(kept -> kept.fragments().contains(each)))
                    .forEach(each -> writes.willFree(each.device(), stripe.fragmentBlocks()));
        }
        term.primary
                .config()
                .members()
                .values()
                .forEach(member -> writes.willFree(member.device(), ofReplica.count()));
    }

    private boolean fits(ErasureCode with, Collection<LiveBlocks.Packed> packed) {
        List<Fragment> any =
                Collections.nCopies(with.width(), new Fragment(term.replica.device().id(), 0, 0));
        List<Stripe> added =
                packed.stream()
                        .map(each -> new Stripe(with, any, each.extents(), each.checksums()))
                        .toList();
        return StripeMapCodec.fits(mapWith(added), chunkBlocks());
    }

    private void encode(ErasureCode with, Deque<LiveBlocks.Packed> left, List<Stripe> added) {
        LiveBlocks.Packed next = left.poll();
        if (next == null) {
            commit(mapWith(added), this::onEncoded);
            return;
        }
        term.environment
                .coding()
                .compute(
                        () -> new ReedSolomon(with).encode(next.data()),
                        term.group.shard(),
                        fragments -> {
                            if (!term.primary.isServing()) {
                                return;
                            }
                            movedBytes +=
                                    (long) fragments.size() * fragments.getFirst().data().length();
                            writes.storeAll(
                                    with,
                                    next,
                                    fragments,
                                    stored -> {
                                        if (stored == null) {
                                            onNotStored();
                                        } else {
                                            added.add(stored);
                                            encode(with, left, added);
                                        }
                                    });
                        });
    }

    /** Without the replicated blocks, the new stripes may fit in the space of the former ones. */
    private void onNotStored() {
        writes.end(chunk.map());
        if (!remnants.isEmpty()) {
            decode(); // The salvaged blocks have no redundancy until then.
        } else if (rewritten.isEmpty() || ofReplica.count() == 0) {
            done.accept(Outcome.FAILED);
        } else {
            ofReplica = new LiveBlocks();
            store();
        }
    }

    private void commit(StripeMap map, Consumer<Boolean> then) {
        if (term.mayChange(chunk.id()) && StripeMapCodec.fits(map, chunkBlocks())) {
            writes.commit(chunk, map, then);
        } else {
            writes.end(chunk.map());
            then.accept(false);
        }
    }

    private void onEncoded(boolean isCommitted) {
        if (!isCommitted) {
            done.accept(Outcome.FAILED);
            return;
        }
        term.environment
                .counters()
                .encodedBytes
                .add((long) (ofStripes.count() + ofReplica.count()) * Sizes.BLOCK_BYTES);
        TreeMap<Long, BitSet> replicas = new TreeMap<>();
        ofReplica
                .ranges(chunk.id())
                .keySet()
                .forEach(range ->
                        replicas.computeIfAbsent(range.chunk().layer(), _ -> new BitSet())
                                .set(range.first(), range.end()));
        trim(replicas, () -> done.accept(Outcome.CHANGED));
    }

    private void trim(Map<Long, BitSet> blocks, Runnable then) {
        Deque<BlockRange> ranges = new ArrayDeque<>();
        blocks.forEach((layer, set) ->
                ranges.addAll(BlockRange.runs(chunk.id().in(layer), set, chunkBlocks())));
        append(ranges, term.primary::appendTrimOfMoved, then);
    }

    private void decode() {
        if (!term.primary.hasHeadroom()) {
            done.accept(Outcome.FAILED);
            return;
        }
        SequencedMap<BlockRange, Blocks> ranges = ofStripes.ranges(chunk.id());
        append(
                new ArrayDeque<>(ranges.keySet()),
                range ->
                        term.primary.appendContents(
                                range, Objects.requireNonNull(ranges.get(range)), null),
                () ->
                        commit(
                                mapWith(List.of()),
                                isCommitted ->
                                        done.accept(
                                                isCommitted ? Outcome.CHANGED : Outcome.FAILED)));
    }

    /**
     * Appends an entry for each range, and continues when all are committed. The round fails if the
     * volume has left.
     */
    private void append(Deque<BlockRange> ranges, Consumer<BlockRange> entry, Runnable then) {
        if (ranges.isEmpty()) {
            then.run();
        } else {
            appendBatch(ranges, entry, BATCH, () -> append(ranges, entry, then));
        }
    }

    private void appendBatch(
            Deque<BlockRange> ranges, Consumer<BlockRange> entry, int left, Runnable then) {
        BlockRange range = left > 0 ? ranges.poll() : null;
        if (range == null) {
            term.primary.afterCommit(then);
            return;
        }
        term.gate.acquire(
                range,
                () -> {
                    boolean mayChange = term.mayChange(chunk.id());
                    if (mayChange) {
                        entry.accept(range);
                    }
                    term.gate.release(range);
                    if (mayChange) {
                        appendBatch(ranges, entry, left - 1, then);
                    } else if (term.primary.isServing()) {
                        done.accept(Outcome.FAILED);
                    }
                });
    }
}
