package io.ashlar.replication.group.shared;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a change of a volume's readers means for reclaim.
 *
 * @param layers only chunks with data in these layers can have new garbage, or layers to merge
 */
public record Relayering(VolumeId volume, List<LayerSpan> layers) {
    static Relayering of(VolumeReaders former, VolumeReaders now) {
        VolumeId volume = now.volume();
        Set<LayerSpan> layers = new LinkedHashSet<>();
        TreeMap<Long, List<LayerSpan>> remaining = new TreeMap<>();
        now.spans().forEach(reader -> remaining.put(reader.getFirst().last(), reader));
        for (List<LayerSpan> reader : former.spans()) {
            if (!now.spans().contains(reader)) {
                // A block that only this reader saw differs from that of any remaining reader.
                long top = reader.getFirst().last();
                Map.Entry<Long, List<LayerSpan>> next =
                        Objects.requireNonNullElse(
                                remaining.ceilingEntry(top), remaining.lastEntry());
                layers.addAll(LayerSpan.differing(reader, next.getValue()));
                addUpperLayers(layers, volume, top, top);
            }
        }
        // Readers may have come and gone between the two views.
        addUpperLayers(layers, volume, former.newest(), now.newest() - 1);
        TreeSet<Long> removed = new TreeSet<>(former.bounds());
        removed.removeAll(now.bounds());
        for (long bound : removed) {
            Long end = former.bounds().higher(bound);
            if (end != null) {
                addUpperLayers(layers, volume, bound, end - 1);
            }
        }
        return new Relayering(volume, new ArrayList<>(layers));
    }

    /** The first layer has nothing below it to shadow or to merge with. */
    private static void addUpperLayers(Set<LayerSpan> to, VolumeId volume, long first, long last) {
        long from = Math.max(first, ChunkId.FIRST_LAYER + 1);
        if (from <= last) {
            to.add(new LayerSpan(volume, from, last));
        }
    }
}
