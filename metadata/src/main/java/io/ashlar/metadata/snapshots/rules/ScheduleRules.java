package io.ashlar.metadata.snapshots.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Schedules of snapshots. */
final class ScheduleRules {
    private ScheduleRules() {}

    /** Creates or updates a schedule; an update keeps the last handled time. */
    static Result set(Step step, SnapshotCommand.SetSchedule command) {
        ControlState state = step.state();
        SnapshotSchedule schedule =
                command.schedule().withFormerNames(Collections.emptySortedSet());
        Rejection.requireValid(
                "schedule " + Names.quoted(schedule.name()) + ": ", schedule.problem());
        if (schedule.lockSeconds() > state.locks().settings().lockSecondsMax()) {
            throw Rejection.invalid(
                    "schedule "
                            + Names.quoted(schedule.name())
                            + ": its lock exceeds the cluster's maximum; choose a shorter one, or ask an administrator to raise 'ashlar lock set --max'");
        }
        if (!state.projects().admits(schedule.name())) {
            throw Rejection.invalid(
                    "schedule " + Names.quoted(schedule.name()) + ": " + Names.NAME_RULE);
        }
        if (!schedule.selection().selected().isEmpty()) {
            throw Rejection.invalid("a command cannot set the selected volumes; leave them out");
        }
        if (schedule.volumes().isEmpty() && !schedule.selection().hasCriteria()) {
            throw Rejection.invalid(
                    "schedule "
                            + schedule.name()
                            + " has no volume; name one, or select by label or project");
        }
        schedule.volumes().forEach(step::liveVolume);
        SnapshotSchedule former = state.schedules().get(schedule.name());
        if (former == null && state.schedules().size() >= Limits.SCHEDULES_MAX) {
            throw Rejection.invalid(
                    "there are " + Limits.SCHEDULES_MAX + " schedules already; delete some");
        }
        TreeMap<String, SnapshotSchedule> all = new TreeMap<>(state.schedules());
        SnapshotSchedule next =
                former == null
                        ? schedule
                        : schedule.withVolumes(withTrashed(state, schedule, former))
                                .selectedAsIn(former, schedule.volumes())
                                .withDoneMillis(
                                        Math.max(schedule.doneMillis(), former.doneMillis()));
        all.put(
                schedule.name(),
                next.selection().hasCriteria() ? next.reselecting(state.volumes().values()) : next);
        return step.applied(state.withSchedules(Collections.unmodifiableSortedMap(all)));
    }

    /** A command cannot name a volume in the trash. It stays, unless another has its name. */
    private static SortedSet<VolumeId> withTrashed(
            ControlState state, SnapshotSchedule schedule, SnapshotSchedule former) {
        SortedSet<VolumeId> all = new TreeSet<>(schedule.volumes());
        former.volumes().stream()
                .map(state.volumes()::get)
                .filter(volume ->
                        volume != null
                                && volume.isInTrash()
                                && state.volumeNamed(volume.name()).isEmpty())
                .forEach(volume -> all.add(volume.id()));
        return Collections.unmodifiableSortedSet(all);
    }

    static Result amend(Step step, SnapshotCommand.AmendSchedule command) {
        ControlState state = step.state();
        SnapshotSchedule former = state.schedules().get(command.name());
        if (former == null) {
            return set(step, new SnapshotCommand.SetSchedule(command.schedule()));
        }
        SortedSet<String> named = new TreeSet<>(command.removed());
        command.added().forEach(id -> named.add(step.liveVolume(id).name()));
        SortedSet<VolumeId> live = new TreeSet<>(command.added());
        former.members(state).stream()
                .filter(volume -> former.names(volume.id()) && !named.contains(volume.name()))
                .forEach(volume -> live.add(volume.id()));
        ControlState after =
                set(step, new SnapshotCommand.SetSchedule(command.schedule().withVolumes(live)))
                        .state();

        // The schedule goes on reporting the lost volumes that the command does not name.
        SnapshotSchedule made = Objects.requireNonNull(after.schedules().get(command.name()));
        SortedSet<VolumeId> volumes = new TreeSet<>(made.volumes());
        volumes.removeIf(
                id -> state.volume(id).isTrashed() && named.contains(state.volume(id).name()));
        SortedSet<String> formerNames = new TreeSet<>(former.formerNames());
        formerNames.removeAll(named);
        SnapshotSchedule amended =
                made.withVolumes(Collections.unmodifiableSortedSet(volumes))
                        .selectedAsIn(made, Set.of())
                        .withFormerNames(formerNames);
        return step.applied(
                after.withSchedules(SortedMaps.with(after.schedules(), amended.name(), amended)));
    }

    static Result delete(Step step, SnapshotCommand.DeleteSchedule command) {
        TreeMap<String, SnapshotSchedule> left = new TreeMap<>(step.state().schedules());
        if (left.remove(command.name()) == null) {
            throw notFound(command.name());
        }
        return step.applied(step.state().withSchedules(Collections.unmodifiableSortedMap(left)));
    }

    static Result note(Step step, SnapshotCommand.NoteSchedule command) {
        SnapshotSchedule schedule = step.state().schedules().get(command.name());
        if (schedule == null) {
            throw notFound(command.name());
        }
        TreeMap<String, SnapshotSchedule> all = new TreeMap<>(step.state().schedules());
        all.put(schedule.name(), schedule.withDoneMillis(command.doneMillis()));
        return step.applied(step.state().withSchedules(Collections.unmodifiableSortedMap(all)));
    }

    private static Rejection notFound(String name) {
        return Rejection.notFound(
                "there is no schedule " + Names.quoted(name) + "; list them to find its name");
    }
}
