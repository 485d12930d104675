package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot of each volume of a mirror, taken behind one barrier.
 *
 * @param id the same on both clusters
 * @param millis when it was taken, by the source's clock
 * @param layers of the snapshots on this cluster
 * @param isAbandoned whether a resync took it, so that the peer's history may replace it
 */
public record MirrorPoint(
        UUID id, long millis, SortedMap<VolumeId, Long> layers, boolean isAbandoned) {
    /** A snapshot is deleted with its point only if its name still starts like this. */
    public static final String PREFIX = "mirror-";

    /** Names the snapshots in which a resync keeps the former contents. */
    public static final String RESYNC_PREFIX = "before-resync-";

    public MirrorPoint {
        layers = Collections.unmodifiableSortedMap(new TreeMap<>(layers));
    }

    /** Null if the volume is not part of this point. */
    public @Nullable SnapshotRecord snapshotOf(VolumeRecord volume) {
        Long layer = layers.get(volume.id());
        return layer == null ? null : volume.layers().snapshots().get(layer);
    }

    public MirrorPoint without(VolumeId volume) {
        TreeMap<VolumeId, Long> left = new TreeMap<>(layers);
        left.remove(volume);
        return new MirrorPoint(id, millis, left, isAbandoned);
    }
}
