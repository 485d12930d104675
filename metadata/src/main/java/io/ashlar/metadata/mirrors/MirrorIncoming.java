package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a {@link Mirror.Transfer} carries besides data.
 *
 * @param attributes to apply with the point; empty if the source has recorded none
 * @param snapshot present if the transfer is of this snapshot of one volume, and not of the point
 * @param bases of the volumes that start from a user's snapshot instead of the transfer's base
 */
public record MirrorIncoming(
        SortedMap<VolumeId, MirrorAttributes> attributes,
        Optional<MirrorSnapshot> snapshot,
        SortedMap<VolumeId, Base> bases) {
    public static final MirrorIncoming NONE =
            new MirrorIncoming(
                    Collections.emptySortedMap(), Optional.empty(), Collections.emptySortedMap());

    /**
     * @param reference see {@link MirrorSnapshot#reference}
     * @param layer on this cluster
     */
    public record Base(UUID reference, long layer) {}

    public MirrorIncoming {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
        bases = Collections.unmodifiableSortedMap(new TreeMap<>(bases));
    }
}
