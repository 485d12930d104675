package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.ChunkId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Blocks of a chunk that are moved from one frozen layer to another, which no reader can tell apart
 * (docs/dev/protocol.md, "Merged layers").
 */
public record LayerMerge(long source, long target, BitSet blocks) {
    /**
     * Plans the moves that leave one layer between each two bounds. The target is the layer with
     * the most blocks, so that the fewest are copied. The first layer counts as full.
     *
     * @param garbage from {@link LayerGarbage#of}; it is not moved
     * @param newest the layer that is written, which is left alone
     */
    public static List<LayerMerge> plan(
            int blocks,
            ChunkLayers chunk,
            Map<Long, BitSet> garbage,
            NavigableSet<Long> bounds,
            long newest) {
        SortedMap<Long, BitSet> live = new TreeMap<>();
        chunk.above()
                .headMap(newest)
                .forEach((layer, has) -> live.put(layer, (BitSet) has.clone()));
        if (chunk.hasFirst()) {
            live.put(ChunkId.FIRST_LAYER, new BitSet());
            live.get(ChunkId.FIRST_LAYER).set(0, blocks);
        }
        live.forEach((layer, has) -> has.andNot(garbage.getOrDefault(layer, new BitSet())));
        live.values().removeIf(BitSet::isEmpty);

        List<LayerMerge> moves = new ArrayList<>();
        while (!live.isEmpty()) {
            Long end = bounds.higher(live.firstKey());
            SortedMap<Long, BitSet> run = end == null ? live : live.headMap(end);
            long target = target(run);
            run.forEach((layer, has) -> {
                if (layer != target) {
                    moves.add(new LayerMerge(layer, target, has));
                }
            });
            run.clear();
        }
        return moves;
    }

    private static long target(SortedMap<Long, BitSet> run) {
        return run.containsKey(ChunkId.FIRST_LAYER)
                ? ChunkId.FIRST_LAYER
                : run.entrySet().stream()
                        .max(Comparator.comparingInt(layer -> layer.getValue().cardinality()))
                        .orElseThrow()
                        .getKey();
    }
}
