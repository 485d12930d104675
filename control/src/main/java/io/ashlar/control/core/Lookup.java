package io.ashlar.control.core;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the objects that requests refer to, and throws if they do not exist. */
public final class Lookup {
    /** Precedes a volume's identity or a snapshot's id, in place of a name. */
    public static final String ID = "id:";

    private static final Pattern ID_REFERENCE =
            Pattern.compile(ID + "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})");

    private Lookup() {}

    /** Returns the UUID in {@code id:UUID}; empty for a name. */
    public static Optional<UUID> idIn(String reference) {
        Matcher matcher = ID_REFERENCE.matcher(reference);
        return matcher.matches()
                ? Optional.of(UUID.fromString(matcher.group(1)))
                : Optional.empty();
    }

    public static Optional<VolumeRecord> identified(ControlState state, String reference) {
        Optional<VolumeRecord> found = idIn(reference).flatMap(id -> withIdentity(state, id));
        found.ifPresent(volume -> ChangeRequest.auditName(reference, volume.name()));
        return found;
    }

    private static Optional<VolumeRecord> withIdentity(ControlState state, UUID id) {
        return state.volumes().values().stream().filter(v -> v.identity().equals(id)).findFirst();
    }

    /** How requests refer to a volume: a deleted one has no name. */
    public static String reference(VolumeRecord volume) {
        return volume.isDeleted() ? ID + volume.identity() : volume.name();
    }

    /** Like {@link #volume}, but also finds a deleted volume that is kept for its snapshots. */
    public static VolumeRecord withSnapshots(ControlState state, String name) {
        return identified(state, name)
                .filter(VolumeRecord::isDeleted)
                .orElseGet(() -> volume(state, name));
    }

    /** Finds a volume that is in use, by its name or as {@code id:IDENTITY}. */
    public static VolumeRecord volume(ControlState state, String name) {
        return identified(state, name)
                .filter(volume -> !volume.isTrashed())
                .orElseGet(() -> volumeNamed(state, name));
    }

    public static VolumeRecord volumeNamed(ControlState state, String name) {
        return ControlException.found(
                state.volumeNamed(name).orElse(null),
                "there is no volume '" + name + "'",
                "list the volumes with 'ashlar volume list'");
    }

    /** A volume's name, or its id if it is gone. */
    public static String nameOf(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        return volume == null ? id.toString() : volume.name();
    }

    public static Pool pool(ControlState state, String name) {
        if (state.pools().isEmpty()) {
            throw ControlException.unavailable(
                    "not_founded",
                    "the cluster has no pool yet",
                    "wait until all voters have started");
        }
        return ControlException.found(
                state.poolNamed(name).orElse(null),
                "there is no pool '" + name + "'",
                "list the pools with 'ashlar pool list'");
    }

    /**
     * Stable and unique, because volume ids and layers are never reused. An imported snapshot keeps
     * its original id.
     */
    public static UUID snapshotId(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        Optional<UUID> origin = state.imports().origin(volume.id(), snapshot.layer());
        if (origin.isPresent()) {
            return origin.get();
        }
        String place = state.clusterId() + "/" + volume.id() + "/" + snapshot.layer();
        return UUID.nameUUIDFromBytes(place.getBytes(StandardCharsets.UTF_8));
    }

    /** Finds a snapshot by its name, or as {@code id:ID}. */
    public static SnapshotRecord snapshot(ControlState state, VolumeRecord volume, String name) {
        SnapshotRecord snapshot =
                idIn(name)
                        .flatMap(id -> snapshotWithId(state, volume, id.toString()))
                        .orElseGet(() -> snapshot(volume, name));
        ChangeRequest.auditName(name, snapshot.name());
        return snapshot;
    }

    /**
     * @param id a {@link #snapshotId} as text
     */
    public static Optional<SnapshotRecord> snapshotWithId(
            ControlState state, VolumeRecord volume, String id) {
        // Each id is a hash, and most requests are for a recent snapshot.
        return List.copyOf(volume.layers().snapshots().values()).reversed().stream()
                .filter(each -> snapshotId(state, volume, each).toString().equals(id))
                .findFirst();
    }

    public static SnapshotRecord snapshot(VolumeRecord volume, String name) {
        return ControlException.found(
                volume.layers().snapshotNamed(name).orElse(null),
                "volume " + volume.name() + " has no snapshot '" + name + "'",
                "list them with 'ashlar snapshot list " + volume.name() + "'");
    }

    public static NodeRecord node(ControlState state, String text) {
        for (NodeRecord node : state.nodes().values()) {
            if (text.equals(Integer.toString(node.id().value()))) {
                return node;
            }
        }
        throw ControlException.notFound(
                "there is no node '" + text + "'", "list the nodes with 'ashlar node list'");
    }

    /** Refuses a byte offset that is not below {@code end}, unless both are 0. */
    public static long offset(long offset, long end) {
        if (offset < 0 || offset >= Math.max(end, 1)) {
            throw ControlException.invalid(
                    "'offset' is '" + offset + "'", "give a number of bytes below " + end);
        }
        return offset;
    }
}
