package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The state of a {@link Mirror} besides its points and its transfer.
 *
 * @param attributes of the volumes at the newest point; empty if its source has recorded none
 * @param requested the points that operators have asked for, until they or later ones have arrived
 * @param waiting a destination's volumes that had no complete copy when the peer took over; they
 *     keep their contents, and are mirrored again when this cluster is the source
 * @param formerCopies the copies of volumes that the source has taken out, with their names then
 * @param inheritedMismatch a verification's finding from before a promotion or resync, while the
 *     contents still derive from that data; may be empty
 * @param isStalled whether the running transfer has failed for so long that it asks for a newer
 *     point
 * @param hasSnapshots whether users' snapshots are mirrored
 * @param sharedSnapshots the layers of the snapshots that are deleted when the source's are
 * @param displaced a destination's volumes whose contents are the snapshot at this layer, which was
 *     just received, instead of the newest point
 */
public record MirrorExtras(
        SortedMap<VolumeId, MirrorAttributes> attributes,
        List<UUID> requested,
        SortedSet<VolumeId> waiting,
        SortedMap<VolumeId, String> formerCopies,
        String inheritedMismatch,
        MirrorIncoming incoming,
        boolean isStalled,
        boolean hasSnapshots,
        SortedMap<VolumeId, SortedSet<Long>> sharedSnapshots,
        SortedMap<VolumeId, Long> displaced,
        MirrorObservations observed) {
    public static final MirrorExtras NONE =
            new MirrorExtras(
                    Collections.emptySortedMap(),
                    List.of(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedMap(),
                    "",
                    MirrorIncoming.NONE,
                    false,
                    false,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    MirrorObservations.NONE);

    public MirrorExtras {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
        requested = List.copyOf(requested);
        waiting = Collections.unmodifiableSortedSet(new TreeSet<>(waiting));
        formerCopies = Collections.unmodifiableSortedMap(new TreeMap<>(formerCopies));
        var shared = new TreeMap<>(sharedSnapshots);
        shared.values().removeIf(Set::isEmpty);
        shared.replaceAll((_, layers) -> Collections.unmodifiableSortedSet(new TreeSet<>(layers)));
        sharedSnapshots = Collections.unmodifiableSortedMap(shared);
        displaced = Collections.unmodifiableSortedMap(new TreeMap<>(displaced));
    }

    public boolean isShared(VolumeId volume, long layer) {
        return sharedSnapshots.getOrDefault(volume, Collections.emptySortedSet()).contains(layer);
    }

    /** A mutable copy. */
    public static final class Draft {
        public final SortedMap<VolumeId, MirrorAttributes> attributes;
        public final List<UUID> requested;
        public final SortedSet<VolumeId> waiting;
        public final SortedMap<VolumeId, String> formerCopies;
        public String inheritedMismatch;
        public MirrorIncoming incoming;
        public boolean isStalled;
        public boolean hasSnapshots;
        public final SortedMap<VolumeId, SortedSet<Long>> sharedSnapshots;
        public final SortedMap<VolumeId, Long> displaced;
        public MirrorObservations observed;

        Draft(MirrorExtras from) {
            attributes = new TreeMap<>(from.attributes);
            requested = new ArrayList<>(from.requested);
            waiting = new TreeSet<>(from.waiting);
            formerCopies = new TreeMap<>(from.formerCopies);
            inheritedMismatch = from.inheritedMismatch;
            incoming = from.incoming;
            isStalled = from.isStalled;
            hasSnapshots = from.hasSnapshots;
            sharedSnapshots = new TreeMap<>(from.sharedSnapshots);
            sharedSnapshots.replaceAll((_, layers) -> new TreeSet<>(layers));
            displaced = new TreeMap<>(from.displaced);
            observed = from.observed;
        }

        /** Drops the entries of volumes that are not in the mirror, which bounds them. */
        MirrorExtras done(Set<VolumeId> volumes, boolean hasTransfer) {
            attributes.keySet().retainAll(volumes);
            waiting.retainAll(volumes);
            sharedSnapshots.keySet().retainAll(volumes);
            displaced.keySet().retainAll(volumes);
            return new MirrorExtras(
                    attributes,
                    requested,
                    waiting,
                    formerCopies,
                    inheritedMismatch,
                    hasTransfer ? incoming : MirrorIncoming.NONE,
                    hasTransfer && isStalled,
                    hasSnapshots,
                    sharedSnapshots,
                    displaced,
                    observed.limitedTo(volumes));
        }
    }
}
