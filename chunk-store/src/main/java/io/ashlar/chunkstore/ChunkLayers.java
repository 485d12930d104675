package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of one chunk that each of a volume's layers contains.
 *
 * @param hasFirst whether the first layer contains any; finding out which requires reading them
 * @param above the blocks of each later, non-empty layer; must not be modified
 */
public record ChunkLayers(boolean hasFirst, NavigableMap<Long, BitSet> above) {
    /** Whether any of these layers may contain any of the blocks. */
    public boolean mayHave(LayerSpan layers, BlockRange range) {
        int end = Math.min(range.end(), layers.seenOf(range.chunk().index()));
        if (hasFirst && layers.isWhole()) {
            return range.first() < end;
        }
        for (BitSet blocks : above.subMap(layers.first(), true, layers.last(), true).values()) {
            int next = blocks.nextSetBit(range.first());
            if (next >= 0 && next < end) {
                return true;
            }
        }
        return false;
    }

    /**
     * Resolves a range to the layers that must be read.
     *
     * @param layers newest first
     * @param range the blocks; its layer is ignored
     * @param above returns the blocks of a span's layers, other than a first layer
     * @return ranges in the newest layers that contain them, in order; omitted blocks read as zeros
     */
    public static List<BlockRange> find(
            List<LayerSpan> layers,
            BlockRange range,
            Function<LayerSpan, NavigableMap<Long, BitSet>> above) {
        @Nullable ChunkId[] holders = new ChunkId[range.count()];
        BitSet left = new BitSet();
        left.set(0, range.count());
        for (LayerSpan span : layers) {
            if (left.isEmpty()) {
                break;
            }
            int seen = Math.max(0, span.seenOf(range.chunk().index()) - range.first());
            for (var layer : above.apply(span).descendingMap().entrySet()) {
                ChunkId holder = new ChunkId(span.volume(), layer.getKey(), range.chunk().index());
                for (int i = left.nextSetBit(0); i >= 0 && i < seen; i = left.nextSetBit(i + 1)) {
                    if (layer.getValue().get(range.first() + i)) {
                        holders[i] = holder;
                        left.clear(i);
                    }
                }
            }
            if (span.isWhole()) {
                ChunkId first =
                        new ChunkId(span.volume(), ChunkId.FIRST_LAYER, range.chunk().index());
                left.stream().filter(i -> i < seen).forEach(i -> holders[i] = first);
                left.clear();
            }
        }
        return runs(holders, range.first());
    }

    private static List<BlockRange> runs(@Nullable ChunkId[] holders, int first) {
        List<BlockRange> runs = new ArrayList<>();
        int begin = 0;
        for (int i = 1; i <= holders.length; i++) {
            ChunkId holder = holders[begin];
            if (i == holders.length || holders[i] == null || !holders[i].equals(holder)) {
                if (holder != null) {
                    runs.add(new BlockRange(holder, first + begin, i - begin));
                }
                begin = i;
            }
        }
        return runs;
    }
}
