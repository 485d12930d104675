package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users' snapshots of one volume, on a destination and on its source. Pure. */
final class SnapshotComparison {
    /** Keeps a command far below the size of a log entry. */
    private static final int CHANGES_MAX = 64;

    private final Mirror mirror;
    private final Set<Long> locked;
    private final VolumeRecord volume;
    private final List<PeerSnapshot> theirs;

    /** By reference. */
    private final Map<UUID, PeerSnapshot> own = new HashMap<>();

    SnapshotComparison(ControlState state, Mirror mirror, VolumeId id, List<PeerSnapshot> theirs) {
        this.mirror = mirror;
        this.locked = state.locks().of(id).keySet();
        this.volume = state.volume(id);
        this.theirs = theirs;
        UserSnapshots.list(state, id).forEach(each -> own.put(UserSnapshots.reference(each), each));
    }

    private @Nullable PeerSnapshot copyOf(PeerSnapshot snapshot) {
        return own.get(UserSnapshots.reference(snapshot));
    }

    private boolean isShared(long layer) {
        return mirror.extras().isShared(volume.id(), layer);
    }

    /** Deletes, renames and relabels as the source has done; empty if nothing differs. */
    Optional<MirrorChange.AlignSnapshots> alignment() {
        SortedMap<Long, PeerSnapshot> originals = new TreeMap<>();
        for (PeerSnapshot each : theirs) {
            PeerSnapshot copy = copyOf(each);
            if (copy != null) {
                originals.put(copy.layer(), each);
            }
        }
        SortedSet<Long> deleted =
                own.values().stream()
                        .map(PeerSnapshot::layer)
                        .filter(layer ->
                                isShared(layer) && !originals.containsKey(layer) && !isPoint(layer))
                        .sorted()
                        .limit(CHANGES_MAX)
                        .collect(Collectors.toCollection(TreeSet::new));
        SortedMap<Long, MirrorSnapshot> present = new TreeMap<>();
        originals.forEach((layer, original) -> {
            if (present.size() < CHANGES_MAX && needsUpdate(layer, original)) {
                present.put(layer, UserSnapshots.record(original));
            }
        });
        return deleted.isEmpty() && present.isEmpty()
                ? Optional.empty()
                : Optional.of(new MirrorChange.AlignSnapshots(volume.id(), present, deleted));
    }

    private boolean isPoint(long layer) {
        return mirror.points().stream()
                .anyMatch(point -> Objects.equals(point.layers().get(volume.id()), layer));
    }

    private boolean needsUpdate(long layer, PeerSnapshot original) {
        if (!isShared(layer)) {
            return mirror.mismatch().isEmpty(); // or else it could become a base
        }
        SnapshotRecord copy = Objects.requireNonNull(volume.layers().snapshots().get(layer));
        return !copy.labels().equals(original.labels())
                || (original.isProtected() && !copy.isProtected())
                || (!copy.name().equals(original.name())
                        && !locked.contains(layer)
                        && volume.layers()
                                .snapshotNamed(original.name())
                                .map(holder ->
                                        isShared(holder.layer())
                                                && !locked.contains(holder.layer()))
                                .orElse(true));
    }

    /** Those up to a layer of the source that this cluster lacks, oldest first. */
    Stream<PeerSnapshot> missing(long lastLayer) {
        return theirs.stream().filter(each -> each.layer() <= lastLayer && copyOf(each) == null);
    }

    /**
     * The snapshot from which to reach the contents that the source has at a layer: the latest one
     * that both have. If it has just arrived, it is used even if the common point is later, so that
     * old snapshots share their blocks with the volume.
     *
     * @param pointLayer the source's layer of the common point; 0 if that cannot be the base
     */
    Optional<MirrorIncoming.Base> base(long layer, long bytes, long pointLayer) {
        for (PeerSnapshot each : theirs.reversed()) {
            PeerSnapshot copy = copyOf(each);
            if (each.layer() <= layer
                    && each.bytes() <= bytes
                    && copy != null
                    && isShared(copy.layer())) {
                boolean hasJustArrived =
                        Objects.equals(mirror.extras().displaced().get(volume.id()), copy.layer());
                return hasJustArrived || each.layer() > pointLayer
                        ? Optional.of(
                                new MirrorIncoming.Base(
                                        UserSnapshots.reference(each), copy.layer()))
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }
}
