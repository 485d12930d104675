package io.ashlar.metadata.machine;

import io.ashlar.metadata.backups.rules.BackupMembership;
import io.ashlar.metadata.backups.rules.FillRules;
import io.ashlar.metadata.hosts.rules.FreedLuns;
import io.ashlar.metadata.hosts.rules.HeldLuns;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.hosts.views.StaleViews;
import io.ashlar.metadata.hosts.views.ViewerSessions;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.locks.rules.DelayedChanges;
import io.ashlar.metadata.locks.rules.LockConstraints;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.mirrors.rules.MirrorConstraints;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.rules.LockQuotas;
import io.ashlar.metadata.projects.rules.ProjectMoves;
import io.ashlar.metadata.projects.rules.ProjectQuotas;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.projects.rules.SettingRules;
import io.ashlar.metadata.projects.rules.Shares;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.rules.ScheduleMembership;
import io.ashlar.metadata.snapshots.rules.SnapshotViews;
import io.ashlar.metadata.state.ControlState;

/**
 * The rules that hold for every command. They compare the state before and after it, so a new
 * command is covered without knowing of them. A command can be nested in another, so they must be
 * idempotent. They examine only the objects that the command has changed.
 */
final class Constraints {
    private Constraints() {}

    static Result enforce(Step step, Command command, Result result) {
        ControlState after = result.state();
        if (StateChange.affectsVolumes(step.state(), after)) {
            after = ofMappingsAndProjects(step, command, after);
        }
        after = ofLocksAndShares(step, command, after);
        if (StateChange.affectsVolumes(step.state(), after)) {
            var change = new StateChange(step.state(), after);
            after =
                    ScheduleMembership.tidied(
                            change,
                            step.isFormat6() ? after : HeldLuns.recorded(change, step.index()));
        }
        if (step.isFormat6()) {
            after =
                    StaleViews.enforced(
                            step,
                            command,
                            ViewerSessions.tidied(step.state(), after, step.index()));
        }
        return result.with(after);
    }

    private static ControlState ofMappingsAndProjects(
            Step step, Command command, ControlState changed) {
        ControlState before = step.state();
        ControlState after = SnapshotViews.tidied(new StateChange(before, changed));
        after = ProjectRules.tidied(before, after);
        after = ScheduleMembership.reselected(new StateChange(before, after));
        var change = new StateChange(before, after);
        after = FreedLuns.recorded(change, MappingRules.tidied(change));
        after = BackupMembership.tidied(before, after);

        MappingRules.checkExclusivity(step, change, after);
        if (step.checksQuotas()) {
            new ProjectQuotas().check(step, command, change);
        }
        ProjectRules.checkSchedules(change);
        if (step.isFormat6()) {
            ProjectMoves.check(change);
        }
        SnapshotViews.check(step, change, after);
        FillRules.check(step, after);
        MirrorConstraints.check(step, after);
        return after;
    }

    private static ControlState ofLocksAndShares(Step step, Command command, ControlState changed) {
        ControlState after = VolumeJobs.tidied(new StateChange(step.state(), changed));
        after = SettingRules.recorded(command, new StateChange(step.state(), after));
        after = LockConstraints.recorded(new StateChange(step.state(), after));

        LockConstraints.check(step, command, after);
        if (step.checksQuotas()) {
            Shares.check(step, command, after);
            var change = new StateChange(step.state(), after);
            LockQuotas.check(command, change);
            LockingSchedules.check(command, change);
        }
        return DelayedChanges.tidied(step, after);
    }
}
