package io.ashlar.replication.group.blocks;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records which chunks a primary has written in each layer (docs/dev/protocol.md, "Changed
 * chunks"). The record is complete only for layers that were opened during its term. The oldest
 * layers are evicted first. Owned by the group's shard.
 */
public final class ChangedChunks {
    /** About 1 MiB of heap. */
    private static final int WORDS_MAX = 16_384;

    /** The overhead of a layer, in words. */
    private static final int LAYER_WORDS = 2;

    private static final class Layer {
        final ChunkId firstWritten;

        /**
         * One bit for each of the group's chunks, 64 to an entry, by the index of its first. A
         * volume that moves to this pool again may have other chunks here than before.
         */
        final Map<Long, Long> words = new TreeMap<>();

        Layer(ChunkId firstWritten) {
            this.firstWritten = firstWritten;
        }
    }

    private static final class Volume {
        final TreeMap<Long, Layer> layers = new TreeMap<>();

        /** The newest layer whose record is incomplete. */
        long incomplete;
    }

    private final int groupCount;

    /** The layered volumes at the start of the term, sorted, and their newest layers then. */
    private final long[] initialVolumes;

    private final long[] initialLayers;
    private final Map<VolumeId, Volume> volumes = new HashMap<>();
    private final ArrayDeque<Layer> byAge = new ArrayDeque<>();
    private int words;

    /**
     * @param start a view that includes the configuration with which the term began
     * @param groupCount the pool's; the indexes of a volume's chunks in a group are this far apart
     */
    public ChangedChunks(ControlState start, int groupCount) {
        this.groupCount = Math.max(1, groupCount);
        List<VolumeRecord> layered =
                start.volumes().values().stream()
                        .filter(volume -> volume.layer() != ChunkId.FIRST_LAYER)
                        .toList();
        this.initialVolumes = layered.stream().mapToLong(each -> each.id().value()).toArray();
        this.initialLayers = layered.stream().mapToLong(VolumeRecord::layer).toArray();
    }

    /** Must be called for every entry that the primary appends. */
    public void onAppend(ChunkId chunk) {
        if (chunk.isOfFirstLayer()
                || chunk.isStripeMap()
                || chunk.layer() <= incomplete(chunk.volume())) {
            return;
        }
        Volume volume = volumes.get(chunk.volume());
        if (volume == null) {
            volume = new Volume();
            volume.incomplete = incomplete(chunk.volume());
            volumes.put(chunk.volume(), volume);
        }
        Layer layer = volume.layers.get(chunk.layer());
        if (layer == null) {
            layer = new Layer(chunk);
            volume.layers.put(chunk.layer(), layer);
            byAge.add(layer);
            words += LAYER_WORDS;
        }
        int bit = (int) (chunk.index() / groupCount % Long.SIZE);
        int before = layer.words.size();
        layer.words.merge(chunk.index() - (long) bit * groupCount, 1L << bit, (a, b) -> a | b);
        words += layer.words.size() - before;
        while (words > WORDS_MAX) {
            evict(byAge.remove());
        }
    }

    private void evict(Layer layer) {
        words -= LAYER_WORDS + layer.words.size();
        Volume volume = volumes.get(layer.firstWritten.volume());
        if (volume != null) {
            volume.layers.remove(layer.firstWritten.layer());
            volume.incomplete = Math.max(volume.incomplete, layer.firstWritten.layer());
        }
    }

    /** Drops the record of a volume that was deleted. */
    public void onDeleted(VolumeId volume) {
        volumes.remove(volume);
    }

    /**
     * Returns the indexes of all chunks that may have data in these layers; null if that is
     * unknown.
     */
    public @Nullable NavigableSet<Long> in(Collection<LayerSpan> spans) {
        return spans.stream().anyMatch(span -> span.first() <= incomplete(span.volume()))
                ? null
                : recordedIn(spans);
    }

    /** Like {@link #in}, even if the record is incomplete. */
    public NavigableSet<Long> recordedIn(Collection<LayerSpan> spans) {
        NavigableSet<Long> indexes = new TreeSet<>();
        for (LayerSpan span : spans) {
            Volume volume = volumes.get(span.volume());
            if (volume != null) {
                volume.layers
                        .subMap(span.first(), true, span.last(), true)
                        .values()
                        .forEach(layer -> addIndexes(layer, indexes));
            }
        }
        return indexes;
    }

    private void addIndexes(Layer layer, NavigableSet<Long> indexes) {
        layer.words.forEach((first, bits) -> {
            for (long left = bits; left != 0; left &= left - 1) {
                indexes.add(first + (long) Long.numberOfTrailingZeros(left) * groupCount);
            }
        });
    }

    private long incomplete(VolumeId id) {
        Volume volume = volumes.get(id);
        if (volume != null) {
            return volume.incomplete;
        }
        int at = Arrays.binarySearch(initialVolumes, id.value());
        return at < 0 ? ChunkId.FIRST_LAYER : initialLayers[at];
    }
}
