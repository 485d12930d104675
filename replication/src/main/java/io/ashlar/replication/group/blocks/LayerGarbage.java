package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the blocks of a chunk that are no longer visible to the volume, any of its snapshots, or
 * any clone.
 */
public final class LayerGarbage {
    private LayerGarbage() {}

    /**
     * Returns the unreferenced blocks by layer. For the first layer, the result may include
     * unallocated blocks.
     *
     * @param volume the volume that owns the chunk
     * @param index the chunk's index
     * @param blocks the number of blocks in the chunk
     * @param readers the layers of each reader, newest first. A clone's own blocks are ignored: the
     *     blocks below them are kept for its origin snapshot anyway
     */
    public static SortedMap<Long, BitSet> of(
            VolumeId volume,
            long index,
            int blocks,
            ChunkLayers chunk,
            Collection<List<LayerSpan>> readers) {
        TreeMap<Long, BitSet> garbage = new TreeMap<>();
        chunk.above().forEach((layer, has) -> garbage.put(layer, (BitSet) has.clone()));
        if (chunk.hasFirst()) {
            garbage.put(ChunkId.FIRST_LAYER, all(blocks));
        }
        for (List<LayerSpan> reader : readers) {
            BitSet left = all(blocks);
            for (LayerSpan span : reader) {
                if (span.volume().equals(volume)) {
                    // A span's length limit also applies to the spans below it.
                    left.clear(Math.min(blocks, span.seenOf(index)), blocks);
                    takeSeen(span, chunk.above(), left, garbage);
                }
            }
        }
        garbage.values().removeIf(BitSet::isEmpty);
        return garbage;
    }

    /**
     * Returns the blocks, across all layers, that are visible to only this reader.
     *
     * @param reader an element of {@code readers}
     */
    public static BitSet seenOnlyBy(
            List<LayerSpan> reader,
            VolumeId volume,
            long index,
            int blocks,
            ChunkLayers chunk,
            Collection<List<LayerSpan>> readers) {
        List<List<LayerSpan>> others = new ArrayList<>(readers);
        others.remove(reader); // only one occurrence: another reader may have the same layers
        SortedMap<Long, BitSet> garbage = of(volume, index, blocks, chunk, readers);
        BitSet own = new BitSet();
        of(volume, index, blocks, chunk, others)
                .forEach((layer, unseen) -> {
                    unseen.andNot(garbage.getOrDefault(layer, new BitSet()));
                    own.or(unseen);
                });
        return own;
    }

    /**
     * Removes the blocks that a reader finds in a span from the garbage, and from the blocks it has
     * yet to find.
     */
    private static void takeSeen(
            LayerSpan span,
            NavigableMap<Long, BitSet> above,
            BitSet left,
            Map<Long, BitSet> garbage) {
        for (var layer :
                above.subMap(span.first(), true, span.last(), true).descendingMap().entrySet()) {
            BitSet seen = (BitSet) left.clone();
            seen.and(layer.getValue());
            garbage.computeIfPresent(layer.getKey(), (_, unseen) -> without(unseen, seen));
            left.andNot(seen);
        }
        if (span.isWhole()) {
            garbage.computeIfPresent(ChunkId.FIRST_LAYER, (_, unseen) -> without(unseen, left));
            left.clear();
        }
    }

    private static BitSet without(BitSet blocks, BitSet others) {
        blocks.andNot(others);
        return blocks;
    }

    private static BitSet all(int blocks) {
        BitSet all = new BitSet(blocks);
        all.set(0, blocks);
        return all;
    }
}
