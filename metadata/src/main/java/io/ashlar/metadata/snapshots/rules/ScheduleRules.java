package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.TreeMap;

/** Schedules of snapshots. */
final class ScheduleRules {
    private ScheduleRules() {}

    /** Creates or updates a schedule; an update keeps the last handled time. */
    static Result set(Step step, SnapshotCommand.SetSchedule command) {
        ControlState state = step.state();
        SnapshotSchedule schedule = command.schedule();
        String problem = schedule.problem();
        if (problem != null) {
            return step.rejected(
                    Reason.INVALID, "schedule " + Names.quoted(schedule.name()) + ": " + problem);
        }
        if (schedule.lockSeconds() > state.locks().settings().lockSecondsMax()) {
            return step.rejected(
                    Reason.INVALID,
                    "schedule "
                            + Names.quoted(schedule.name())
                            + ": its lock exceeds the cluster's maximum; choose a shorter one, or ask an administrator to raise 'ashlar lock set --max'");
        }
        if (!state.projects().admits(schedule.name())) {
            return step.rejected(
                    Reason.INVALID,
                    "schedule " + Names.quoted(schedule.name()) + ": " + Names.NAME_RULE);
        }
        if (schedule.volumes().isEmpty()) {
            return step.rejected(
                    Reason.INVALID, "schedule " + schedule.name() + " has no volume; name one");
        }
        for (VolumeId id : schedule.volumes()) {
            VolumeRecord volume = state.volumes().get(id);
            if (volume == null || volume.isTrashed()) {
                return Refusals.noVolume(step, id);
            }
        }
        SnapshotSchedule former = state.schedules().get(schedule.name());
        if (former == null && state.schedules().size() >= Limits.SCHEDULES_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "there are " + Limits.SCHEDULES_MAX + " schedules already; delete some");
        }
        TreeMap<String, SnapshotSchedule> all = new TreeMap<>(state.schedules());
        all.put(
                schedule.name(),
                former == null
                        ? schedule
                        : schedule.done(Math.max(schedule.doneMillis(), former.doneMillis())));
        return step.applied(state.withSchedules(Collections.unmodifiableSortedMap(all)));
    }

    static Result delete(Step step, SnapshotCommand.DeleteSchedule command) {
        TreeMap<String, SnapshotSchedule> left = new TreeMap<>(step.state().schedules());
        return left.remove(command.name()) == null
                ? notFound(step, command.name())
                : step.applied(step.state().withSchedules(Collections.unmodifiableSortedMap(left)));
    }

    static Result note(Step step, SnapshotCommand.NoteSchedule command) {
        SnapshotSchedule schedule = step.state().schedules().get(command.name());
        if (schedule == null) {
            return notFound(step, command.name());
        }
        TreeMap<String, SnapshotSchedule> all = new TreeMap<>(step.state().schedules());
        all.put(schedule.name(), schedule.done(command.doneMillis()));
        return step.applied(step.state().withSchedules(Collections.unmodifiableSortedMap(all)));
    }

    private static Result notFound(Step step, String name) {
        return step.rejected(
                Reason.NOT_FOUND,
                "there is no schedule " + Names.quoted(name) + "; list them to find its name");
    }
}
