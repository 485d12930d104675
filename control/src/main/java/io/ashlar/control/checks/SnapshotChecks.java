package io.ashlar.control.checks;

import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.SortedSet;
import java.util.TreeSet;

/** Checks snapshot limits, and schedules that are late, skip volumes or have none. */
record SnapshotChecks(ClusterSurvey survey, Raised raised) {
    private static final long LATE_MILLIS = 60_000;
    private static final String DELETE_SOME =
            "delete snapshots, or lower the schedules' --keep; 'ashlar snapshot list' lists them";

    void run() {
        checkLimits(survey.state());
        for (SnapshotSchedule schedule : survey.state().schedules().values()) {
            checkImports(survey.state(), schedule);
            checkMembers(survey.state(), schedule);
            long firstMissed = schedule.due(schedule.doneMillis()) + schedule.everySeconds() * 1000;
            if (survey.nowMillis() - firstMissed > LATE_MILLIS) {
                raised.add(
                        HealthCode.SCHEDULE_LATE,
                        "schedule/" + schedule.name(),
                        "snapshots " + schedule.snapshotName(firstMissed) + " are late",
                        "resolve the other conditions; if there are none, the Raft"
                                + " leader's log says why");
            }
        }
    }

    private void checkLimits(ControlState state) {
        int all = 0;
        for (VolumeRecord volume : state.volumes().values()) {
            int count = volume.layers().snapshots().size();
            all += count;
            if (LockingSchedules.isFull(state, volume) && !volume.isTrashed()) {
                raised.add(
                        HealthCode.SNAPSHOT_LIMIT,
                        Subjects.volume(volume.name()),
                        "volume %s has %s snapshots, which is the limit"
                                .formatted(volume.name(), count),
                        DELETE_SOME);
            }
        }
        // A schedule takes all of its snapshots or none.
        int needed =
                state.schedules().values().stream()
                        .mapToInt(schedule -> schedule.volumes().size())
                        .reduce(1, Math::max);
        if (all + needed > Limits.SNAPSHOTS_MAX) {
            raised.add(
                    HealthCode.SNAPSHOT_LIMIT,
                    Subjects.CLUSTER,
                    "the cluster has %s snapshots, and the limit is %s"
                            .formatted(all, Limits.SNAPSHOTS_MAX),
                    DELETE_SOME);
        }
    }

    private void checkMembers(ControlState state, SnapshotSchedule schedule) {
        String set = "'ashlar snapshot schedule set " + schedule.name();
        if (schedule.selection().hasCriteria()) {
            checkSelection(state, schedule);
        } else if (schedule.members(state).isEmpty()) {
            raised.add(
                    HealthCode.SCHEDULE_EMPTY,
                    "schedule/" + schedule.name(),
                    "schedule %s has no volume, because its volumes were deleted"
                            .formatted(schedule.name()),
                    "restore them, add others with %s --add VOLUME', or delete the schedule"
                            .formatted(set));
        }
        for (String name : schedule.vacatedNames(state)) {
            state.volumeNamed(name)
                    .filter(volume -> !isScheduled(state, volume))
                    .ifPresent(_ ->
                            raised.add(
                                    HealthCode.SCHEDULE_SKIPS_VOLUME,
                                    Subjects.volume(name),
                                    "schedule %s skips volume %s, which has taken the name of one of its volumes"
                                            .formatted(schedule.name(), name),
                                    "add it with %s --add %s', or leave it out with --remove"
                                            .formatted(set, name)));
        }
    }

    private void checkSelection(ControlState state, SnapshotSchedule schedule) {
        if (schedule.members(state).isEmpty()) {
            raised.add(
                    HealthCode.SCHEDULE_EMPTY,
                    "schedule/" + schedule.name(),
                    "schedule %s has no volume, because none matches its labels and project"
                            .formatted(schedule.name()),
                    "label the volumes, change the schedule's --label and --project, or delete it");
        }
        if (state.projects().all().isEmpty() || !Projects.projectOf(schedule.name()).isEmpty()) {
            return;
        }
        SortedSet<String> skipped = new TreeSet<>();
        for (VolumeRecord volume : state.volumes().values()) {
            String project = Projects.projectOf(volume.name());
            if (!project.isEmpty()
                    && schedule.withName(project + ":any").selects(volume)
                    && !isScheduled(state, volume)
                    && skipped.add(project)) {
                raised.add(
                        HealthCode.SCHEDULE_SKIPS_VOLUME,
                        Subjects.volume(volume.name()),
                        "schedule %s skips volume %s and any other of project %s that has its labels"
                                .formatted(schedule.name(), volume.name(), project),
                        "give the project a schedule of its own, named %s:%s"
                                .formatted(project, schedule.name()));
            }
        }
    }

    private static boolean isScheduled(ControlState state, VolumeRecord volume) {
        return state.schedules().values().stream()
                .anyMatch(each -> each.volumes().contains(volume.id()));
    }

    private void checkImports(ControlState state, SnapshotSchedule schedule) {
        String newest = schedule.snapshotName(schedule.doneMillis());
        for (VolumeId id : schedule.volumes()) {
            VolumeRecord volume = state.volumes().get(id);
            if (volume != null
                    && !volume.isTrashed()
                    && state.isIncomplete(id)
                    && !state.mirrors().isStandby(id)
                    && volume.layers().snapshotNamed(newest).isEmpty()) {
                raised.add(
                        HealthCode.SCHEDULE_SKIPS_VOLUME,
                        Subjects.volume(volume.name()),
                        "schedule %s skips volume %s, which is being imported"
                                .formatted(schedule.name(), volume.name()),
                        state.backups().bases().containsKey(id)
                                ? "wait for its job"
                                : "finish the import with 'ashlar volume import --resume', or cancel"
                                        + " it with --cancel");
            }
        }
    }
}
