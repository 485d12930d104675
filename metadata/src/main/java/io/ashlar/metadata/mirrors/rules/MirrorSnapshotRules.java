package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/** The rules for users' snapshots on a mirror's destination. */
final class MirrorSnapshotRules {
    private MirrorSnapshotRules() {}

    /** Refuses a snapshot before its transfer if it could not be kept, or would hinder points. */
    static void check(MirrorEdit edit, VolumeId id, MirrorSnapshot snapshot) {
        VolumeRecord volume = edit.volume(id);
        edit.require(
                volume.layers().snapshots().size() + MirrorLimits.POINT_RESERVE
                        < Limits.SNAPSHOTS_PER_VOLUME_MAX,
                Reason.INVALID,
                "volume " + volume.name() + " has too many snapshots here; delete some");
        edit.require(
                volume.layers().below().size() < Limits.SPANS_MAX / 2,
                Reason.INVALID,
                "volume "
                        + volume.name()
                        + " depends on too long a chain here; delete old snapshots");
        frozen(edit, volume, snapshot); // only as a trial
    }

    /** Makes the volume's contents the snapshot. */
    static void receive(MirrorEdit edit, VolumeId id, MirrorSnapshot snapshot) {
        VolumeRecord volume = edit.volume(id);
        edit.accept(frozen(edit, volume, snapshot));
        share(edit, id, volume.layer());
        edit.next.extras.displaced.put(id, volume.layer());
    }

    /** Unlike a point, it counts towards quotas as if its user had taken it here. */
    private static Result frozen(MirrorEdit edit, VolumeRecord volume, MirrorSnapshot snapshot) {
        requireValid(edit, snapshot);
        String name =
                volume.layers().snapshotNamed(snapshot.name()).isEmpty()
                        ? snapshot.name()
                        : substitute(volume, snapshot.name());
        LayerChecks.checkNewSnapshot(
                edit.step(),
                volume,
                name,
                1 + MirrorLimits.POINT_RESERVE * edit.next.volumes.size());
        VolumeLayers layers = volume.layers().frozen(name, volume.bytes(), snapshot.millis());
        SnapshotRecord taken = layers.snapshotNamed(name).orElseThrow();
        ControlState state = edit.state();
        ControlState next =
                state.withVolume(
                                volume.withLayers(
                                        layers.changed(
                                                taken.with(name, snapshot.isProtected())
                                                        .withLabels(snapshot.labels()))))
                        .withImports(
                                state.imports()
                                        .withOrigin(volume.id(), taken.layer(), snapshot.id()));
        return edit.constrained(
                SnapshotCommand.TakeSnapshots.at(
                        new TreeMap<>(Map.of(volume.id(), volume.accessEpoch())),
                        name,
                        snapshot.millis()),
                next);
    }

    private static void requireValid(MirrorEdit edit, MirrorSnapshot snapshot) {
        edit.require(
                Names.isName(snapshot.name())
                        && MirrorAttributeRules.areLabels(
                                snapshot.labels(), Limits.LABELS_PER_SNAPSHOT_MAX),
                Reason.INVALID,
                "the peer's snapshot "
                        + Names.quoted(snapshot.name())
                        + " is not valid here; rename or relabel it there");
    }

    private static String substitute(VolumeRecord volume, String name) {
        return MirrorAttributes.substitute(
                name, other -> volume.layers().snapshotNamed(other).isPresent());
    }

    private static void share(MirrorEdit edit, VolumeId id, long layer) {
        edit.next.extras.sharedSnapshots.computeIfAbsent(id, _ -> new TreeSet<>()).add(layer);
    }

    static void align(MirrorEdit edit, MirrorChange.AlignSnapshots change) {
        VolumeId id = change.volume();
        edit.requireRole(Mirror.Role.DESTINATION);
        edit.requireCurrent(edit.next.volumes.containsKey(id));
        for (long layer : change.deleted()) {
            edit.requireCurrent(
                    edit.before.extras().isShared(id, layer)
                            && edit.next.points.stream()
                                    .noneMatch(point ->
                                            Objects.equals(point.layers().get(id), layer)));
            edit.deleteUnlessInUse(id, layer);
            edit.next.extras.sharedSnapshots.getOrDefault(id, new TreeSet<>()).remove(layer);
        }
        for (var each : change.present().entrySet()) {
            update(edit, id, each.getKey(), each.getValue());
        }
    }

    /**
     * Protection is never removed, and a snapshot that is locked or this cluster's own keeps its
     * name.
     */
    private static void update(MirrorEdit edit, VolumeId id, long layer, MirrorSnapshot wanted) {
        requireValid(edit, wanted);
        VolumeRecord volume = edit.volume(id);
        VolumeLayers layers = volume.layers();
        SnapshotRecord snapshot = layers.snapshots().get(layer);
        if (snapshot == null) {
            return;
        }
        SnapshotRecord holder =
                layers.snapshotNamed(wanted.name())
                        .filter(other -> other.layer() != layer)
                        .orElse(null);
        LockBook locks = edit.locks();
        boolean isAvailable =
                !locks.isLocked(id, layer)
                        && (holder == null
                                || (edit.before.extras().isShared(id, holder.layer())
                                        && !locks.isLocked(id, holder.layer())));
        if (holder != null && isAvailable) {
            layers =
                    layers.changed(
                            holder.with(substitute(volume, holder.name()), holder.isProtected()));
        }
        SnapshotRecord changed =
                snapshot.with(
                                isAvailable ? wanted.name() : snapshot.name(),
                                snapshot.isProtected() || wanted.isProtected())
                        .withLabels(wanted.labels());
        edit.setState(edit.state().withVolume(volume.withLayers(layers.changed(changed))));
        share(edit, id, layer);
    }

    /** Keeps the shared snapshots under other names and ids, so that they are copied again. */
    static void setAside(MirrorEdit edit) {
        edit.next.extras.sharedSnapshots.forEach((id, shared) -> {
            ControlState state = edit.state();
            VolumeRecord volume = edit.volume(id);
            for (SnapshotRecord snapshot : edit.volume(id).layers().snapshots().values()) {
                if (shared.contains(snapshot.layer())) {
                    String name = substitute(volume, MirrorPoint.RESYNC_PREFIX + snapshot.name());
                    volume =
                            volume.withLayers(
                                    volume.layers()
                                            .changed(snapshot.with(name, snapshot.isProtected())));
                    state = state.withImports(state.imports().without(id, snapshot.layer()));
                }
            }
            edit.tryState(state.withVolume(volume));
        });
    }
}
