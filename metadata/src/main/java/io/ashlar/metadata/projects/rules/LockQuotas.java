package io.ashlar.metadata.projects.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps a project's locks, and what its locking schedules need, within its quotas. */
public final class LockQuotas {
    private LockQuotas() {}

    /** The snapshots that a project's locking schedules have at most. */
    static ProjectAmounts needed(ControlState state, String project) {
        ProjectAmounts sum = ProjectAmounts.ZERO;
        for (SnapshotSchedule schedule : state.schedules().values()) {
            if (schedule.lockSeconds() > 0 && Projects.isIn(schedule.name(), project)) {
                for (VolumeId id : schedule.volumes()) {
                    if (state.volumes().get(id) instanceof VolumeRecord volume
                            && !volume.isTrashed()) {
                        long count = schedule.snapshotsNeeded();
                        sum =
                                sum.plus(
                                        ProjectAmounts.ZERO.withSnapshots(
                                                count, count * volume.bytes()));
                    }
                }
            }
        }
        return sum;
    }

    public static void check(Command command, StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        if (after.projects().all().isEmpty() || Shares.protectsData(command)) {
            return;
        }
        SortedMap<String, Long> longest = new TreeMap<>();
        for (String name : change.schedules()) {
            SnapshotSchedule former = before.schedules().get(name);
            if (after.schedules().get(name) instanceof SnapshotSchedule now) {
                boolean isLonger = former == null || now.lockSeconds() > former.lockSeconds();
                longest.merge(
                        Projects.projectOf(name), isLonger ? now.lockSeconds() : 0, Math::max);
            }
        }
        for (VolumeId id :
                SortedMaps.changedKeys(before.locks().snapshots(), after.locks().snapshots())) {
            after.locks()
                    .of(id)
                    .forEach((layer, deadline) -> {
                        Deadline former = before.locks().of(id).get(layer);
                        if (former == null || deadline.clockMillis() > former.clockMillis()) {
                            longest.merge(
                                    after.projectOf(id),
                                    after.locks().secondsUntil(deadline),
                                    Math::max);
                        }
                    });
        }
        for (VolumeRecord volume : change.presentVolumes()) {
            if (before.volumes().get(volume.id()) instanceof VolumeRecord former
                    && (volume.bytes() > former.bytes() || former.isTrashed())) {
                longest.putIfAbsent(volume.project(), 0L);
            }
        }
        for (var each : longest.entrySet()) {
            Projects.Project project = after.projects().all().get(each.getKey());
            String problem =
                    project == null
                            ? null
                            : problem(change, each.getKey(), project.quotas(), each.getValue());
            if (problem != null) {
                throw Rejection.quota(
                        "project "
                                + each.getKey()
                                + problem
                                + ", or have an administrator raise the quota");
            }
        }
    }

    /** Backups and mirrors take snapshots beyond the quotas, and a tenant can keep those. */
    private static boolean locksTooMuch(StateChange change, String project, ProjectAmounts limits) {
        ProjectAmounts used = ProjectUsage.ofVolumes(change.after(), project).live();
        if (!exceeds(used, limits)) {
            return false;
        }
        ProjectAmounts locked = locked(change.after(), project);
        return exceeds(locked, limits)
                && locked.snapshots() > locked(change.before(), project).snapshots();
    }

    private static boolean exceeds(ProjectAmounts amounts, ProjectAmounts limits) {
        return amounts.snapshots() > limits.snapshots()
                || amounts.snapshotBytes() > limits.snapshotBytes();
    }

    private static ProjectAmounts locked(ControlState state, String project) {
        ProjectAmounts sum = ProjectAmounts.ZERO;
        for (VolumeId id : state.locks().snapshots().keySet()) {
            if (state.volumes().get(id) instanceof VolumeRecord volume
                    && volume.project().equals(project)) {
                for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
                    if (state.locks().isLocked(id, snapshot.layer())) {
                        sum = sum.plus(ProjectAmounts.ZERO.withSnapshots(1, snapshot.bytes()));
                    }
                }
            }
        }
        return sum;
    }

    private static @Nullable String problem(
            StateChange change, String project, ProjectAmounts quotas, long lockSeconds) {
        if (lockSeconds > quotas.lockSeconds()) {
            return " may lock snapshots for " + quotas.lockSeconds() + " s; choose a shorter lock";
        }
        ProjectAmounts former = needed(change.before(), project);
        ProjectAmounts needed = needed(change.after(), project);
        if (locksTooMuch(change, project, quotas.plus(needed))) {
            return " would have more locked snapshots than its quotas allow; wait until locks end";
        }
        String text =
                "'s locking schedules would need %s %s, and its quota is %s; lower the schedules' --keep or their lock duration";
        if (needed.snapshots() > Math.max(quotas.snapshots(), former.snapshots())) {
            return text.formatted(needed.snapshots(), "snapshots", quotas.snapshots());
        }
        return needed.snapshotBytes() > Math.max(quotas.snapshotBytes(), former.snapshotBytes())
                ? text.formatted(
                        needed.snapshotBytes(), "bytes of snapshots", quotas.snapshotBytes())
                : null;
    }
}
