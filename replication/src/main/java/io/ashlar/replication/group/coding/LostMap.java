package io.ashlar.replication.group.coding;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.blocks.ChunkIndex;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a locked chunk's lost stripe map by tombstones for every block that may have been
 * encoded (docs/dev/protocol.md, "Lost maps"). Owned by the group's shard.
 */
final class LostMap {
    private static final int TOMBSTONE_BLOCKS = 1024;

    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final VolumeRecord volume;
    private final NavigableMap<Long, BitSet> replicated;
    private final BitSet lostBefore;

    /** The newest layer when the loss was found. */
    private final long firstUnencoded;

    private final int chunkBlocks;

    /**
     * @param ofFirstLayer the replicated blocks of the first layer
     * @param lostBefore the blocks that were lost before the map
     */
    LostMap(
            CodingTerm term,
            ChunkIndex chunk,
            VolumeRecord volume,
            BitSet ofFirstLayer,
            long firstUnencoded,
            BitSet lostBefore) {
        this.term = term;
        this.chunk = chunk;
        this.volume = volume;
        this.firstUnencoded = firstUnencoded;
        this.lostBefore = lostBefore;
        chunkBlocks = volume.chunkBlocks();
        replicated = new TreeMap<>(chunk.replicated().above());
        replicated.put(ChunkId.FIRST_LAYER, ofFirstLayer);
    }

    /**
     * @param done receives the tombstones, and whether they are stored. They are null while too few
     *     holders answer
     */
    void replace(BiConsumer<@Nullable StripeMap, Boolean> done) {
        StripeMap presumed = term.maps.presumed(chunk.id());
        if (presumed != null) {
            store(presumed, done);
            return;
        }
        var search = new FragmentSearch(term, chunk.id());
        Consumer<List<Stripe>> replace = found -> replace(search, found, done);
        search.list(
                term.group.coding().holders().keySet(),
                () -> search.describe(StripeMap.EMPTY, replace));
    }

    private void replace(
            FragmentSearch search,
            List<Stripe> found,
            BiConsumer<@Nullable StripeMap, Boolean> done) {
        Pool pool = term.group.view().pools().get(volume.pool());
        boolean mayMissStripes =
                pool == null
                        || new FragmentRedundancy(
                                        pool,
                                        term.group.view().nodes(),
                                        (_, device) -> search.hasAnswered(device))
                                .isExceeded();
        boolean isSilent =
                term.group.coding().holders().keySet().stream()
                        .filter(device -> !search.hasAnswered(device))
                        .anyMatch(device -> term.environment.fragments().nodeOf(device) != null);
        if (mayMissStripes && isSilent) {
            done.accept(null, false);
            return;
        }
        BitSet undescribed = (BitSet) lostBefore.clone();
        if (mayMissStripes || found.isEmpty() || !search.areAllDescribed()) {
            undescribed.set(0, chunkBlocks);
        }
        NavigableMap<Long, BitSet> lost = new StripeMap(found).blocks();
        lost.tailMap(firstUnencoded).clear();
        lost.forEach((layer, blocks) -> blocks.andNot(replicatedIn(layer)));
        hide(undescribed, lost);
        StripeMap tombstones = tombstones(lost);
        term.maps.presume(chunk.id(), tombstones);
        store(tombstones, done);
    }

    private BitSet replicatedIn(long layer) {
        return replicated.getOrDefault(layer, new BitSet());
    }

    /**
     * Blocks that may have been encoded in any layer must fail for every reader, unless its newest
     * layer that was frozen then has them. Older readers go first, since later ones often find
     * their marks.
     */
    private void hide(BitSet undescribed, NavigableMap<Long, BitSet> lost) {
        List<List<LayerSpan>> readers =
                term.group.readersOf(volume).spans().stream()
                        .map(reader ->
                                reader.stream()
                                        .filter(span -> span.first() < firstUnencoded)
                                        .toList())
                        .filter(reader -> !reader.isEmpty())
                        .sorted(Comparator.comparingLong(reader -> reader.getFirst().last()))
                        .toList();
        for (List<LayerSpan> reader : readers) {
            long top = Math.min(reader.getFirst().last(), firstUnencoded - 1);
            BitSet exposed = (BitSet) undescribed.clone();
            exposed.andNot(replicatedIn(top));
            BitSet unresolved = (BitSet) exposed.clone();
            TreeSet<Long> layers = new TreeSet<>(lost.keySet());
            layers.addAll(replicated.keySet());
            for (LayerSpan span : reader) {
                unresolved.clear(
                        Math.min(chunkBlocks, span.seenOf(chunk.id().index())), chunkBlocks);
                for (long layer :
                        layers.subSet(span.first(), true, Math.min(span.last(), top), true)
                                .descendingSet()) {
                    BitSet marked = (BitSet) unresolved.clone();
                    marked.and(lost.getOrDefault(layer, new BitSet()));
                    exposed.andNot(marked);
                    unresolved.andNot(marked);
                    unresolved.andNot(replicatedIn(layer));
                }
            }
            if (!exposed.isEmpty()) {
                lost.computeIfAbsent(top, _ -> new BitSet()).or(exposed);
            }
        }
    }

    private StripeMap tombstones(NavigableMap<Long, BitSet> blocks) {
        List<Stripe> stripes = new ArrayList<>();
        blocks.forEach((layer, lost) -> {
            for (int from = 0; from < lost.length(); from += TOMBSTONE_BLOCKS) {
                int start = from;
                List<Stripe.Extent> extents =
                        BlockRange.runs(
                                        chunk.id(),
                                        lost.get(from, from + TOMBSTONE_BLOCKS),
                                        TOMBSTONE_BLOCKS)
                                .stream()
                                .map(run ->
                                        new Stripe.Extent(
                                                layer, start + run.first(), run.count(), 0))
                                .toList();
                if (!extents.isEmpty()) {
                    stripes.add(Stripe.tombstone(extents));
                }
            }
        });
        return new StripeMap(stripes);
    }

    /** While the group lacks a replica, that one may return with the map intact. */
    boolean isFinal() {
        Pool pool = term.group.view().pools().get(volume.pool());
        return pool != null
                && term.primary.config().members().size() >= pool.replicas()
                && term.mayChange(chunk.id());
    }

    private void store(StripeMap tombstones, BiConsumer<@Nullable StripeMap, Boolean> done) {
        if (isFinal() && StripeMapCodec.fits(tombstones, chunkBlocks)) {
            term.maps.replace(
                    chunk,
                    tombstones,
                    this::isFinal,
                    isStored -> done.accept(tombstones, isStored));
        } else {
            done.accept(tombstones, false);
        }
    }
}
