package io.ashlar.replication.group.coding;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.GroupDamage.Range;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The damaged blocks that a check has found in one chunk's layers, and could not repair. */
final class ChunkDamage {
    private final Map<Kind, NavigableMap<Long, BitSet>> blocks = new EnumMap<>(Kind.class);
    private int fragments;

    /**
     * @param found blocks by layer
     * @param damagedFragments see {@link Range#fragments}
     */
    void add(Kind kind, Map<Long, BitSet> found, int damagedFragments) {
        found.forEach((layer, set) -> {
            if (!set.isEmpty()) {
                blocks.computeIfAbsent(kind, _ -> new TreeMap<>())
                        .computeIfAbsent(layer, _ -> new BitSet())
                        .or(set);
                fragments = Math.max(fragments, damagedFragments);
            }
        });
    }

    /** Drops the blocks that no reader references, and returns whether there were any. */
    boolean dropGarbage(Map<Long, BitSet> garbage) {
        boolean hadAny = false;
        for (NavigableMap<Long, BitSet> layers : blocks.values()) {
            for (var layer : layers.entrySet()) {
                BitSet unseen = garbage.getOrDefault(layer.getKey(), new BitSet());
                hadAny |= layer.getValue().intersects(unseen);
                layer.getValue().andNot(unseen);
            }
        }
        return hadAny;
    }

    /** The runs of lost blocks in each layer. */
    List<BlockRange> lost(ChunkId chunk) {
        List<BlockRange> runs = new ArrayList<>();
        blocks.getOrDefault(Kind.LOST, new TreeMap<>())
                .forEach((layer, set) ->
                        runs.addAll(BlockRange.runs(chunk.in(layer), set, set.length())));
        return runs;
    }

    /**
     * @param notCurrent the blocks that the volume itself does not read, by layer
     */
    List<Range> ranges(ChunkId chunk, int chunkBlocks, Map<Long, BitSet> notCurrent) {
        List<Range> ranges = new ArrayList<>();
        long start = chunk.index() * chunkBlocks;
        blocks.forEach((kind, layers) -> {
            BitSet any = new BitSet();
            BitSet current = new BitSet();
            layers.forEach((layer, set) -> {
                any.or(set);
                BitSet seen = (BitSet) set.clone();
                seen.andNot(notCurrent.getOrDefault(layer, new BitSet()));
                current.or(seen);
            });
            for (BlockRange run : BlockRange.runs(chunk, any, chunkBlocks)) {
                ranges.add(
                        new Range(
                                kind,
                                chunk.volume(),
                                start + run.first(),
                                start + run.end(),
                                run.count(),
                                !current.get(run.first(), run.end()).isEmpty(),
                                kind == Kind.LOST ? 0 : fragments));
            }
        });
        return GroupDamage.joined(ranges, GroupDamage.RANGES_MAX);
    }
}
