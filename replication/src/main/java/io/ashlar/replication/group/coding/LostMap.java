package io.ashlar.replication.group.coding;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.blocks.ChunkIndex;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a locked chunk's lost stripe map by tombstones for every block that may have been
 * encoded (docs/protocol.md, "Lost maps"). Needs format version 4. Owned by the group's shard.
 */
final class LostMap {
    private static final int TOMBSTONE_BLOCKS = 1024;

    private final CodingTerm term;
    private final ChunkIndex chunk;
    private final VolumeRecord volume;
    private final BitSet ofFirstLayer;
    private final int chunkBlocks;

    /**
     * @param ofFirstLayer the replicated blocks of the first layer
     */
    LostMap(CodingTerm term, ChunkIndex chunk, VolumeRecord volume, BitSet ofFirstLayer) {
        this.term = term;
        this.chunk = chunk;
        this.volume = volume;
        this.ofFirstLayer = ofFirstLayer;
        chunkBlocks = volume.chunkBytes() / Sizes.BLOCK_BYTES;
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
        search.list(
                term.group.coding().holders().keySet(),
                () ->
                        search.describe(
                                StripeMap.EMPTY,
                                found -> {
                                    Pool pool =
                                            Objects.requireNonNull(
                                                    term.group.view().pools().get(volume.pool()));
                                    var answered =
                                            new FragmentRedundancy(
                                                    pool,
                                                    term.group.view().nodes(),
                                                    (_, device) -> search.hasAnswered(device));
                                    boolean isSilent =
                                            pool.coding().holders().keySet().stream()
                                                    .anyMatch(device ->
                                                            !search.hasAnswered(device)
                                                                    && term.environment
                                                                                    .coding()
                                                                                    .fragments()
                                                                                    .nodeOf(device)
                                                                            != null);
                                    if (answered.isExceeded() && isSilent) {
                                        done.accept(null, false);
                                        return;
                                    }
                                    // Every stripe has shown a fragment, unless one has lost them
                                    // all.
                                    boolean areAllFound =
                                            search.areAllDescribed()
                                                    && !found.isEmpty()
                                                    && !answered.isExceeded()
                                                    && !hasRecordedLoss(pool);
                                    StripeMap tombstones =
                                            tombstones(
                                                    areAllFound
                                                            ? new StripeMap(found).blocks()
                                                            : topLayers());
                                    term.maps.presume(chunk.id(), tombstones);
                                    store(tombstones, done);
                                }));
    }

    /** An earlier loss may have left a stripe, or a tombstone, without any fragment. */
    private boolean hasRecordedLoss(Pool pool) {
        GroupDamage damage = pool.damage().of(term.group.id());
        long first = chunk.id().index() * chunkBlocks;
        return damage.isPartial()
                || damage.ranges().stream()
                        .anyMatch(range ->
                                range.kind() == GroupDamage.Kind.LOST
                                        && range.volume().equals(volume.id())
                                        && range.first() < first + chunkBlocks
                                        && first < range.end());
    }

    /**
     * All blocks of the newest frozen layer of each reader's spans. These hide the layers below.
     */
    private NavigableMap<Long, BitSet> topLayers() {
        NavigableMap<Long, BitSet> blocks = new TreeMap<>();
        for (List<LayerSpan> reader : term.group.readersOf(volume).spans()) {
            for (LayerSpan span : reader) {
                long top = Math.min(span.last(), volume.layer() - 1);
                if (top >= span.first()) {
                    blocks.computeIfAbsent(top, _ -> new BitSet()).set(0, chunkBlocks);
                }
            }
        }
        return blocks;
    }

    private StripeMap tombstones(NavigableMap<Long, BitSet> blocks) {
        List<Stripe> stripes = new ArrayList<>();
        blocks.headMap(volume.layer())
                .forEach((layer, lost) -> {
                    lost.andNot(
                            layer == ChunkId.FIRST_LAYER
                                    ? ofFirstLayer
                                    : chunk.replicated().above().getOrDefault(layer, new BitSet()));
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
    private void store(StripeMap tombstones, BiConsumer<@Nullable StripeMap, Boolean> done) {
        BooleanSupplier mayStore =
                () -> {
                    Pool pool = term.group.view().pools().get(volume.pool());
                    return pool != null
                            && term.primary.config().members().size() >= pool.replicas()
                            && term.mayChange(chunk.id());
                };
        if (!mayStore.getAsBoolean() || !StripeMapCodec.fits(tombstones, chunkBlocks)) {
            done.accept(tombstones, false);
            return;
        }
        term.maps.replace(
                chunk, tombstones, mayStore, isStored -> done.accept(tombstones, isStored));
    }
}
