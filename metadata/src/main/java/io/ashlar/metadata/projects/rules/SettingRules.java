package io.ashlar.metadata.projects.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.projects.SettingOwners;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a project from removing or loosening an administrator's settings; see {@link
 * SettingOwners}.
 */
public final class SettingRules {
    private SettingRules() {}

    /**
     * Assigns the settings that a command has made to the administrator, and drops those that are
     * gone. {@link #ofProject} corrects the result for a project's command.
     */
    public static ControlState recorded(Command command, StateChange change) {
        ControlState after = change.after();
        SettingOwners owners = after.projects().owners();
        if (after.projects().all().isEmpty() && owners.equals(SettingOwners.EMPTY)) {
            return after;
        }
        return after.withProjects(
                after.projects().with(tidied(claimed(owners, command, change), change)));
    }

    private static SettingOwners claimed(
            SettingOwners owners, Command command, StateChange change) {
        return switch (command) {
            case VolumeCommand.LimitVolume c -> owners.withQosCeiling(c.volume(), null);
            case SnapshotCommand.ChangeSnapshot c when c.isProtected().isPresent() ->
                    owners.withProjectProtection(c.volume(), c.layer(), false);
            case HostCommand.FenceHost c -> owners.withProjectFence(c.host(), false);
            case SnapshotCommand.SetSchedule(var schedule) ->
                    owners.withAdminSchedule(
                            schedule.name(), !Projects.projectOf(schedule.name()).isEmpty());
            case SnapshotCommand.AmendSchedule c ->
                    claimed(owners, new SnapshotCommand.SetSchedule(c.schedule()), change);
            case JobCommand.ChangeJob c when c.stamp().byOperator() ->
                    owners.withAdminJob(c.job(), true);
            case JobCommand.StartJob c when c.stamp().byOperator() ->
                    owners.withAdminJob(change.before().jobs().nextId(), true);
            case BackupCommand.CreateWithBase _ ->
                    owners.withAdminJob(change.before().jobs().nextId(), true);
            default -> owners;
        };
    }

    /** The settings of an object that leaves its project become the administrator's. */
    private static SettingOwners tidied(SettingOwners given, StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        SettingOwners owners = given;
        for (VolumeId id : change.volumes()) {
            VolumeRecord former = before.volumes().get(id);
            VolumeRecord volume = after.volumes().get(id);
            boolean hasLeft =
                    former == null || volume == null || !former.project().equals(volume.project());
            if (hasLeft) {
                owners = owners.withQosCeiling(id, null);
            }
            for (long layer : owners.projectProtectionsOf(id)) {
                owners =
                        owners.withProjectProtection(
                                id, layer, !hasLeft && isProtected(after, id, layer));
            }
        }
        for (String host :
                SortedMaps.changedKeys(before.projects().hosts(), after.projects().hosts())) {
            if (!before.projects().ofHost(host).equals(after.projects().ofHost(host))) {
                owners = owners.withProjectFence(host, false);
            }
        }
        for (String name : change.schedules()) {
            if (!after.schedules().containsKey(name)) {
                owners = owners.withAdminSchedule(name, false);
            }
        }
        for (long id : owners.adminJobs()) {
            JobRecord job = after.jobs().all().get(id);
            if (job == null || !job.isOpen() || ProjectView.volumeOf(job.kind()).isEmpty()) {
                owners = owners.withAdminJob(id, false);
            }
        }
        return owners;
    }

    /**
     * Refuses a project's command that would undo an administrator's setting. Otherwise returns the
     * result, in which the command's own setting is the project's.
     *
     * @param command with qualified names
     */
    static Result ofProject(Step step, Command command, Result result) {
        if (command instanceof HostCommand.KeepMappings(var change)) {
            return ofProject(step, change, result);
        }
        if (command instanceof HostCommand.WithViewPolicy(_, var change)) {
            return ofProject(step, change, result);
        }
        String problem = problem(step.state(), command);
        ControlState after = result.state();
        problem = problem == null ? deselection(step.state(), after) : problem;
        if (problem != null) {
            throw new Rejection(Reason.FORBIDDEN, problem);
        }
        return result.with(after.withProjects(after.projects().with(owned(step.state(), command))));
    }

    private static @Nullable String problem(ControlState state, Command command) {
        SettingOwners owners = state.projects().owners();
        return switch (command) {
            case VolumeCommand.LimitVolume(var volume, var limits)
                    when !limits.isWithin(ceiling(state, volume)) ->
                    "an administrator has limited this volume to "
                            + text(ceiling(state, volume))
                            + "; set limits within those, or ask an administrator";
            case SnapshotCommand.ChangeSnapshot c
                    when !c.isProtected().orElse(true)
                            && isProtected(state, c.volume(), c.layer())
                            && !owners.projectProtectionsOf(c.volume()).contains(c.layer()) ->
                    "an administrator has protected this snapshot; ask an administrator to unprotect it";
            case HostCommand.FenceHost(var host, boolean isFenced) when !isFenced ->
                    fenceProblem(state, host);
            // The initiator would be free to register again, without the fence.
            case HostCommand.DeleteHost(var host) -> fenceProblem(state, host);
            case HostCommand.SetNqn c when !c.isIts() -> fenceProblem(state, c.host());
            case SnapshotCommand.SetSchedule(var schedule) ->
                    scheduleProblem(owners, schedule.name());
            case SnapshotCommand.AmendSchedule c -> scheduleProblem(owners, c.name());
            case SnapshotCommand.DeleteSchedule(var name) -> scheduleProblem(owners, name);
            case JobCommand.ChangeJob c when owners.adminJobs().contains(c.job()) ->
                    "an administrator has started, paused or resumed job "
                            + c.job()
                            + "; ask an administrator to change it";
            default -> null;
        };
    }

    /** Of a volume whose labels take it out of an administrator's schedule. */
    private static @Nullable String deselection(ControlState before, ControlState after) {
        for (String name : SortedMaps.changedKeys(before.schedules(), after.schedules())) {
            if (before.projects().owners().adminSchedules().contains(name)
                    && before.schedules().get(name) instanceof SnapshotSchedule was
                    && after.schedules().get(name) instanceof SnapshotSchedule is
                    && was.members(before).stream()
                            .anyMatch(volume ->
                                    !is.volumes().contains(volume.id())
                                            && after.volumes().get(volume.id())
                                                    instanceof VolumeRecord now
                                            && !now.isTrashed())) {
                return "an administrator has set schedule "
                        + Projects.localName(name)
                        + ", which selects this volume by its labels; keep them, or ask an administrator";
            }
        }
        return null;
    }

    private static @Nullable String fenceProblem(ControlState state, String host) {
        return state.mappingBook().fencedHosts().contains(host)
                        && !state.projects().owners().projectFences().contains(host)
                ? "an administrator has fenced host "
                        + host
                        + "; ask an administrator to unfence it"
                : null;
    }

    private static @Nullable String scheduleProblem(SettingOwners owners, String name) {
        return owners.adminSchedules().contains(name)
                ? "an administrator has set schedule "
                        + Projects.localName(name)
                        + "; add a schedule with another name, or ask an administrator"
                : null;
    }

    /** Repeating an administrator's setting does not make it the project's. */
    private static SettingOwners owned(ControlState before, Command command) {
        SettingOwners owners = before.projects().owners();
        return switch (command) {
            case VolumeCommand.LimitVolume(var volume, var limits) ->
                    owners.withQosCeiling(
                            volume,
                            limits.equals(ceiling(before, volume))
                                    ? null
                                    : ceiling(before, volume));
            case SnapshotCommand.ChangeSnapshot c
                    when c.isProtected().orElse(false)
                            && !isProtected(before, c.volume(), c.layer()) ->
                    owners.withProjectProtection(c.volume(), c.layer(), true);
            case HostCommand.FenceHost(var host, boolean isFenced)
                    when isFenced != before.mappingBook().fencedHosts().contains(host) ->
                    owners.withProjectFence(host, isFenced);
            default -> owners;
        };
    }

    private static QosLimits ceiling(ControlState state, VolumeId volume) {
        return state.projects().owners().qosCeilings().getOrDefault(volume, state.qos().of(volume));
    }

    private static boolean isProtected(ControlState state, VolumeId id, long layer) {
        VolumeRecord volume = state.volumes().get(id);
        SnapshotRecord snapshot = volume == null ? null : volume.layers().snapshots().get(layer);
        return snapshot != null && snapshot.isProtected();
    }

    private static String text(QosLimits limits) {
        List<String> parts = new ArrayList<>();
        if (limits.iops() != 0) {
            parts.add(limits.iops() + " commands per second");
        }
        if (limits.bytesPerSecond() != 0) {
            parts.add(limits.bytesPerSecond() + " bytes per second");
        }
        return String.join(" and ", parts) + ", with bursts of " + limits.burstSeconds() + " s";
    }
}
