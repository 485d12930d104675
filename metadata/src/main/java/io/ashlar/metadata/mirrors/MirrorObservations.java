package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The latest observations of a mirror's worker. It is stored so that health can report it after the
 * peer is lost.
 *
 * @param noPointSinceMillis since when there is no recovery point; 0 while there is one
 * @param backedUpOnPeer the volumes that are in one of the peer's backup policies
 * @param scheduledOnPeer the volumes that are in one of the peer's snapshot schedules
 * @param namesOnPeer of the volumes that have another name there
 * @param snapshotError why a user's snapshot was left out, as "problem; remedy"; may be empty
 * @param peerWarning what the peer reports of gaps in the protection; may be empty
 */
@RecordBuilder
public record MirrorObservations(
        long noPointSinceMillis,
        SortedSet<VolumeId> backedUpOnPeer,
        SortedSet<VolumeId> scheduledOnPeer,
        SortedMap<VolumeId, String> namesOnPeer,
        String snapshotError,
        String peerWarning)
        implements MirrorObservationsBuilder.With {
    public static final MirrorObservations NONE =
            new MirrorObservations(
                    0,
                    Collections.emptySortedSet(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedMap(),
                    "",
                    "");

    public MirrorObservations {
        backedUpOnPeer = Collections.unmodifiableSortedSet(new TreeSet<>(backedUpOnPeer));
        scheduledOnPeer = Collections.unmodifiableSortedSet(new TreeSet<>(scheduledOnPeer));
        namesOnPeer = Collections.unmodifiableSortedMap(new TreeMap<>(namesOnPeer));
    }

    MirrorObservations limitedTo(Set<VolumeId> volumes) {
        var backedUp = new TreeSet<>(backedUpOnPeer);
        var scheduled = new TreeSet<>(scheduledOnPeer);
        var names = new TreeMap<>(namesOnPeer);
        backedUp.retainAll(volumes);
        scheduled.retainAll(volumes);
        names.keySet().retainAll(volumes);
        return with().backedUpOnPeer(backedUp)
                .scheduledOnPeer(scheduled)
                .namesOnPeer(names)
                .build();
    }
}
