package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A schedule remembers the names of its volumes that are deleted or renamed, and adds a volume that
 * is restored from a backup under such a name. It also gains and loses volumes by its labels and
 * project.
 */
public final class ScheduleMembership {
    private ScheduleMembership() {}

    /** Applies the schedules' criteria to the changed volumes. */
    public static ControlState reselected(StateChange change) {
        ControlState after = change.after();
        SortedMap<String, SnapshotSchedule> all = after.schedules();
        for (SnapshotSchedule schedule : after.schedules().values()) {
            if (schedule.selection().hasCriteria() || !schedule.selection().selected().isEmpty()) {
                SnapshotSchedule next = schedule.reselecting(change.presentVolumes());
                if (!next.equals(schedule)) {
                    all = SortedMaps.with(all, next.name(), next);
                }
            }
        }
        return all.equals(after.schedules()) ? after : after.withSchedules(all);
    }

    /** Starts from the names before the change, so a nested command's result does not matter. */
    public static ControlState tidied(StateChange change, ControlState after) {
        ControlState before = change.before();
        List<VolumeRecord> unnamed =
                change.volumes().stream()
                        .map(before.volumes()::get)
                        .filter(former ->
                                former != null
                                        && StateChange.hasLostName(
                                                former, after.volumes().get(former.id())))
                        .toList();
        List<VolumeRecord> restored = new ArrayList<>();
        after.backups()
                .bases()
                .tailMap(new VolumeId(before.nextVolumeId()))
                .forEach((id, base) -> {
                    if (base instanceof ExternalBase.OfBackup backup
                            && backup.volume().equals(after.volume(id).name())) {
                        restored.add(after.volume(id));
                    }
                });
        if (unnamed.isEmpty() && restored.isEmpty()) {
            return after;
        }
        SortedMap<String, SnapshotSchedule> all = after.schedules();
        for (SnapshotSchedule schedule : after.schedules().values()) {
            SnapshotSchedule next =
                    withNames(
                            schedule,
                            before.schedules().getOrDefault(schedule.name(), schedule),
                            unnamed);
            for (VolumeRecord volume : restored) {
                if (next.vacatedNames(after).contains(volume.name())) {
                    next =
                            next.withVolumes(
                                            SortedMaps.withMember(
                                                    next.volumes(), volume.id(), true))
                                    .withFormerNames(
                                            SortedMaps.withMember(
                                                    next.formerNames(), volume.name(), false));
                }
            }
            if (!next.equals(schedule)) {
                all = SortedMaps.with(all, next.name(), next);
            }
        }
        return after.withSchedules(all);
    }

    /** A full set drops other names. */
    private static SnapshotSchedule withNames(
            SnapshotSchedule schedule, SnapshotSchedule former, List<VolumeRecord> unnamed) {
        SortedSet<String> names = new TreeSet<>();
        unnamed.stream()
                .filter(volume -> former.volumes().contains(volume.id()))
                .forEach(volume -> names.add(volume.name()));
        if (names.isEmpty()) {
            return schedule;
        }
        former.formerNames().stream()
                .limit(Math.max(0, Limits.VOLUMES_PER_BACKUP_MAX - names.size()))
                .forEach(names::add);
        return schedule.withFormerNames(names);
    }
}
