package io.ashlar.metadata.state;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.List;

/**
 * A volume's contents as they were when a layer was frozen.
 *
 * @param name unique among the volume's snapshots
 * @param layer the newest layer that is in it
 * @param since the oldest layer of the volume itself that is in it
 * @param below the spans that supply blocks missing from those layers, newest first
 * @param bytes the volume's size then
 * @param millis when it was requested, since 1970, by the wall clock of the node that received the
 *     request @param isProtected whether it must be unprotected before deletion
 */
public record SnapshotRecord(
        String name,
        long layer,
        long since,
        List<LayerSpan> below,
        long bytes,
        long millis,
        boolean isProtected) {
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
        return new SnapshotRecord(name, layer, first, List.of(), bytes, millis, isProtected);
    }

    public SnapshotRecord with(String newName, boolean protect) {
        return new SnapshotRecord(newName, layer, since, below, bytes, millis, protect);
    }
}
