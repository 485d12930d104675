package io.ashlar.metadata.volumes;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A volume's contents as they were when a layer was frozen.
 *
 * @param name unique among the volume's snapshots
 * @param layer the newest layer that is in it
 * @param since the oldest layer of the volume itself that is in it
 * @param below the spans that supply blocks missing from those layers, newest first
 * @param bytes the volume's size then
 * @param millis when it was requested, since 1970, by the wall clock of the node that received the
 *     request
 * @param isProtected whether it must be unprotected before deletion
 * @param labels set by operators, by key
 */
public record SnapshotRecord(
        String name,
        long layer,
        long since,
        List<LayerSpan> below,
        long bytes,
        long millis,
        boolean isProtected,
        SortedMap<String, String> labels) {
    /** Without labels. */
    public SnapshotRecord(
            String name,
            long layer,
            long since,
            List<LayerSpan> below,
            long bytes,
            long millis,
            boolean isProtected) {
        this(name, layer, since, below, bytes, millis, isProtected, Collections.emptySortedMap());
    }

    /** The spans that a read of it consults, newest first. */
    public List<LayerSpan> layers(VolumeId volume) {
        List<LayerSpan> layers = new ArrayList<>(1 + below.size());
        layers.add(new LayerSpan(volume, since, layer));
        layers.addAll(below);
        return layers;
    }

    /**
     * A copy after a pool move, where each layer from {@code first} on holds its difference from
     * the one before.
     */
    SnapshotRecord moved(long first) {
        return new SnapshotRecord(
                name, layer, first, List.of(), bytes, millis, isProtected, labels);
    }

    /** A copy with other spans for the same contents. */
    SnapshotRecord withSpans(VolumeId volume, UnaryOperator<List<LayerSpan>> change) {
        List<LayerSpan> spans = change.apply(layers(volume));
        List<LayerSpan> lower = List.copyOf(spans.subList(1, spans.size()));
        long first = spans.getFirst().first();
        return new SnapshotRecord(name, layer, first, lower, bytes, millis, isProtected, labels);
    }

    public SnapshotRecord withLabels(SortedMap<String, String> others) {
        SortedMap<String, String> copy = Collections.unmodifiableSortedMap(new TreeMap<>(others));
        return new SnapshotRecord(name, layer, since, below, bytes, millis, isProtected, copy);
    }

    public SnapshotRecord with(String newName, boolean protect) {
        return new SnapshotRecord(newName, layer, since, below, bytes, millis, protect, labels);
    }
}
