package io.ashlar.control.snapshots;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.control.core.VolumeListChange;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.ScheduleSelection;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Requests about snapshot schedules. */
public record ScheduleOperations(ControlAccess control) {

    public List<Schemas.Schedule> list() {
        ControlState state = control.current();
        return state.schedules().values().stream().map(each -> view(state, each)).toList();
    }

    private Schemas.Schedule view(ControlState state, SnapshotSchedule schedule) {
        long next = schedule.due(control.env().millis()) + schedule.everySeconds() * 1000;
        ScheduleSelection selection = schedule.selection();
        return new Schemas.Schedule(
                schedule.name(),
                members(state, schedule, true),
                schedule.everySeconds(),
                schedule.atSeconds(),
                schedule.keep(),
                Instant.ofEpochMilli(schedule.doneMillis()).toString(),
                Instant.ofEpochMilli(next).toString(),
                LockingSchedules.prunable(state, schedule),
                schedule.lockSeconds() == 0 ? null : schedule.lockSeconds(),
                selection.labels().isEmpty() ? null : List.copyOf(selection.labels()),
                selection.isByProject() ? projectOf(schedule.name()) : null,
                selection.hasCriteria() ? members(state, schedule, false) : null);
    }

    private static List<String> members(
            ControlState state, SnapshotSchedule schedule, boolean areNamed) {
        return schedule.members(state).stream()
                .filter(volume -> schedule.names(volume.id()) == areNamed)
                .map(VolumeRecord::name)
                .toList();
    }

    private static String projectOf(String schedule) {
        return Projects.projectOf(ProjectContext.qualified(schedule));
    }

    private static ScheduleSelection selection(
            String name, ScheduleSelection former, Schemas.SetSchedule wanted) {
        String project = wanted.project();
        if (project != null && !project.isEmpty() && !project.equals(projectOf(name))) {
            throw ControlException.invalid(
                    "schedule " + name + " is not in project " + project,
                    "use one schedule for each project, named PROJECT:NAME");
        }
        return ScheduleSelection.of(
                wanted.labels() == null
                        ? former.labels()
                        : wanted.labels().stream()
                                .map(label -> Objects.requireNonNullElse(label, ""))
                                .toList(),
                project == null ? former.isByProject() : !project.isEmpty());
    }

    private static void checkNotSelected(
            ControlState state, Set<String> removed, SnapshotSchedule schedule) {
        for (String name : removed) {
            if (state.volumeNamed(name).filter(schedule::selects).isPresent()) {
                throw ControlException.invalid(
                        "the schedule selects volume " + name + " by its labels or project",
                        "change the volume's labels, or the schedule's --label and --project");
            }
        }
    }

    /** Creates or changes a schedule; its first snapshot is taken at the next due time. */
    public Schemas.Schedule set(String name, Schemas.SetSchedule wanted) {
        ControlState state = control.current();
        SnapshotSchedule former = state.schedules().get(name);
        var volumes =
                VolumeListChange.of(
                        state,
                        wanted.volumes(),
                        wanted.addVolumes(),
                        wanted.removeVolumes(),
                        former == null ? Set.of() : former.vacatedNames(state));
        Long every = wanted.everySeconds();
        Long at = wanted.atSeconds();
        Integer keep = wanted.keep();
        if (former != null && !volumes.replaces()) {
            every = Objects.requireNonNullElse(every, former.everySeconds());
            at = Objects.requireNonNullElse(at, every > 0 ? former.atSeconds() % every : 0);
            keep = Objects.requireNonNullElse(keep, former.keep());
        }
        ScheduleSelection selection =
                selection(
                        name, former == null ? ScheduleSelection.NONE : former.selection(), wanted);
        if (every == null
                || keep == null
                || (former == null && !volumes.namesVolumes() && !selection.hasCriteria())) {
            throw ControlException.invalid(
                    "'volumes', 'everySeconds' or 'keep' is missing",
                    "give the volumes or --label, --every and --keep, or change an existing schedule's volumes with --add and --remove");
        }
        long offset = Objects.requireNonNullElse(at, 0L);
        long lockSeconds =
                Objects.requireNonNullElse(
                        wanted.lockSeconds(), former == null ? 0L : former.lockSeconds());
        var schedule =
                new SnapshotSchedule(name, volumes.added(), every, offset, keep, 0, lockSeconds)
                        .withSelection(selection);
        checkNotSelected(state, volumes.removed(), schedule);
        // Repeating a request must not skip a snapshot that is due, and no change must postpone a
        // locked one.
        boolean keepsTimes =
                former != null
                        && (former.lockSeconds() > 0
                                || (former.everySeconds() == every
                                        && former.atSeconds() == offset));
        if (every > 0 && !keepsTimes) {
            schedule = schedule.withDoneMillis(schedule.due(control.env().millis()));
        }
        control.submit(command(state, schedule, volumes));
        ControlState made = control.newest();
        String problem = "schedule '" + name + "' was deleted meanwhile";
        return view(
                made, ControlException.found(made.schedules().get(name), problem, "make it again"));
    }

    /** Before format version 6, the list is merged here, so a concurrent change may be undone. */
    private static SnapshotCommand command(
            ControlState state, SnapshotSchedule schedule, VolumeListChange volumes) {
        SnapshotSchedule former = state.schedules().get(schedule.name());
        if (volumes.replaces() || (former == null && !state.versions().isFormat6())) {
            return new SnapshotCommand.SetSchedule(schedule);
        }
        if (former == null
                || state.versions().isFormat6()
                || removesTrashed(state, former, volumes)) {
            return SnapshotCommand.AmendSchedule.of(schedule, volumes.removed());
        }
        var members = former.members(state).stream().map(VolumeRecord::id).toList();
        return new SnapshotCommand.SetSchedule(
                schedule.withVolumes(volumes.appliedTo(state, members)));
    }

    /** Whether the change removes a volume that {@code SetSchedule} would keep. */
    private static boolean removesTrashed(
            ControlState state, SnapshotSchedule former, VolumeListChange volumes) {
        return former.volumes().stream()
                .map(state::volume)
                .anyMatch(volume ->
                        volume.isInTrash()
                                && volumes.removed().contains(volume.name())
                                && state.volumeNamed(volume.name()).isEmpty());
    }

    public void delete(String name) {
        control.current(); // a stale view would not show what the deletion ends
        control.submit(new SnapshotCommand.DeleteSchedule(name));
    }
}
