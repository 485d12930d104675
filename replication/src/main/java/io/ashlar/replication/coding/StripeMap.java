package io.ashlar.replication.coding;

import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.replication.EncodedSpace;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The stripes of one chunk of a volume. No two name the same block of a layer. */
public record StripeMap(List<Stripe> stripes) {
    public static final StripeMap EMPTY = new StripeMap(List.of());

    /** Blocks that lie in one data fragment. */
    public record Piece(Stripe stripe, Stripe.Extent extent) {
        public int fragment() {
            return extent.position() / stripe.fragmentBlocks();
        }

        /** The first block's number in the fragment. */
        public int offset() {
            return extent.position() % stripe.fragmentBlocks();
        }
    }

    public StripeMap {
        stripes = List.copyOf(stripes);
    }

    public boolean isEmpty() {
        return stripes.isEmpty();
    }

    /** The encoded blocks of each layer, in sets that the caller may change. */
    public NavigableMap<Long, BitSet> blocks() {
        NavigableMap<Long, BitSet> blocks = new TreeMap<>();
        for (Stripe stripe : stripes) {
            for (Stripe.Extent extent : stripe.extents()) {
                blocks.computeIfAbsent(extent.layer(), _ -> new BitSet())
                        .set(extent.first(), extent.end());
            }
        }
        return blocks;
    }

    /** The blocks that a chunk's layers have, whether replicated or encoded. */
    public ChunkLayers addedTo(ChunkLayers replicated) {
        if (isEmpty()) {
            return replicated;
        }
        NavigableMap<Long, BitSet> above = blocks();
        boolean hasFirst = above.remove(ChunkId.FIRST_LAYER) != null;
        replicated
                .above()
                .forEach((layer, has) -> above.computeIfAbsent(layer, _ -> new BitSet()).or(has));
        return new ChunkLayers(hasFirst || replicated.hasFirst(), above);
    }

    /** Where the encoded blocks of a range are. */
    public List<Piece> find(BlockRange range) {
        List<Piece> pieces = new ArrayList<>();
        for (Stripe stripe : stripes) {
            int length = stripe.isTombstone() ? Integer.MAX_VALUE / 2 : stripe.fragmentBlocks();
            for (Stripe.Extent extent : stripe.extents()) {
                int end =
                        extent.layer() == range.chunk().layer()
                                ? Math.min(extent.end(), range.end())
                                : 0;
                for (int from = Math.max(extent.first(), range.first()), to;
                        from < end;
                        from = to) {
                    to =
                            Math.min(
                                    end,
                                    from
                                            + length
                                            - (extent.position() + from - extent.first()) % length);
                    pieces.add(new Piece(stripe, extent.part(from, to)));
                }
            }
        }
        return pieces;
    }

    /** Drops blocks, given by layer, and the stripes that have no others. */
    public StripeMap without(Map<Long, BitSet> dead) {
        return new StripeMap(
                stripes.stream()
                        .map(stripe -> stripe.without(dead))
                        .filter(stripe -> !stripe.extents().isEmpty())
                        .toList());
    }

    public StripeMap replacing(List<Stripe> removed, List<Stripe> added) {
        return new StripeMap(
                Stream.concat(
                                stripes.stream().filter(stripe -> !removed.contains(stripe)),
                                added.stream())
                        .toList());
    }

    public List<Fragment> fragments() {
        return stripes.stream()
                .flatMap(stripe -> stripe.fragments().stream())
                .filter(fragment -> !fragment.isMissing())
                .toList();
    }

    public EncodedSpace space() {
        long block = Sizes.BLOCK_BYTES;
        return stripes.stream()
                .filter(stripe -> !stripe.isTombstone())
                .map(stripe ->
                        new EncodedSpace(
                                block * stripe.liveBlocks(),
                                block * stripe.deadBlocks(),
                                block * stripe.fragmentBlocks() * stripe.code().width()))
                .reduce(EncodedSpace.NONE, EncodedSpace::plus);
    }
}
