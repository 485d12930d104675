package io.ashlar.metadata.state;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/** Queries about a mirror that need the rest of the control state. */
public final class MirrorQueries {
    private MirrorQueries() {}

    /** A mirror's volumes that a backup policy of this cluster covers while it is the source. */
    public static SortedSet<VolumeId> backedUp(ControlState state, Mirror mirror) {
        SortedSet<VolumeId> covered = new TreeSet<>(mirror.volumes().keySet());
        covered.removeIf(id -> {
            VolumeRecord volume = Objects.requireNonNull(state.volumes().get(id));
            return state.backups().policies().values().stream()
                    .noneMatch(policy ->
                            policy.volumes().contains(id)
                                    || policy.settings().selection().selects(volume));
        });
        return covered;
    }

    /** The same for snapshot schedules, without those that keep the points of a copy. */
    public static SortedSet<VolumeId> scheduled(ControlState state, Mirror mirror) {
        SortedSet<VolumeId> covered = new TreeSet<>(mirror.volumes().keySet());
        boolean keepsPoints = mirror.role() != Mirror.Role.SOURCE;
        covered.removeIf(id ->
                state.schedules().values().stream()
                        .filter(schedule -> !keepsPoints || schedule.lockSeconds() == 0)
                        .noneMatch(schedule -> schedule.volumes().contains(id)));
        return covered;
    }

    public static MirrorAttributes attributes(ControlState state, VolumeRecord volume) {
        return new MirrorAttributes(
                volume.name(), volume.traits().labels(), state.qos().of(volume.id()));
    }

    /** The former copies that no operator has deleted, renamed or mapped yet. */
    public static SortedSet<VolumeId> unclaimedCopies(ControlState state, Mirror mirror) {
        SortedSet<VolumeId> unclaimed = new TreeSet<>();
        mirror.extras()
                .formerCopies()
                .forEach((id, name) -> {
                    VolumeRecord volume = state.volumes().get(id);
                    if (volume != null
                            && !volume.isTrashed()
                            && volume.name().equals(name)
                            && volume.anyHostLun() < 0
                            && !state.mirrors().byVolume().containsKey(id)) {
                        unclaimed.add(id);
                    }
                });
        if (!unclaimed.isEmpty()) {
            state.mappings()
                    .values()
                    .forEach(ofHost ->
                            ofHost.values().forEach(each -> unclaimed.remove(each.volume())));
            state.hostGroups()
                    .values()
                    .forEach(group -> group.volumes().values().forEach(unclaimed::remove));
        }
        return unclaimed;
    }

    /** Whether one of a point's snapshots cannot be deleted now. */
    public static boolean isNeededByPoolMove(ControlState state, MirrorPoint point) {
        return point.layers().entrySet().stream()
                .anyMatch(each -> PoolMoves.needs(state, each.getKey(), each.getValue()));
    }
}
