package io.ashlar.replication.group.shared;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * How a volume's layers are read by the volume, its snapshots and its clones. Must not be modified.
 *
 * @param newest the layer that is written
 * @param spans each distinct reader's spans of this volume, newest first
 * @param bounds the layers at which a span begins or after which one ends, and the newest layer.
 *     Every reader sees all or none of the layers between two bounds
 */
public record VolumeReaders(
        VolumeId volume, long newest, Set<List<LayerSpan>> spans, NavigableSet<Long> bounds) {
    static VolumeReaders of(ControlState state, VolumeRecord volume) {
        return of(volume, state.readersOf(volume.id()));
    }

    public static VolumeReaders of(VolumeRecord volume, List<List<LayerSpan>> readers) {
        Set<List<LayerSpan>> spans = new LinkedHashSet<>();
        NavigableSet<Long> bounds = new TreeSet<>(Set.of(volume.layer()));
        for (List<LayerSpan> reader : readers) {
            List<LayerSpan> own =
                    reader.stream().filter(span -> span.volume().equals(volume.id())).toList();
            spans.add(own);
            for (LayerSpan span : own) {
                bounds.add(span.first());
                bounds.add(span.last() + 1);
            }
        }
        return new VolumeReaders(volume.id(), volume.layer(), spans, bounds);
    }
}
