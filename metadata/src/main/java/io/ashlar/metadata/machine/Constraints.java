package io.ashlar.metadata.machine;

import io.ashlar.metadata.backups.rules.BackupMembership;
import io.ashlar.metadata.backups.rules.FillRules;
import io.ashlar.metadata.hosts.rules.FreedLuns;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.locks.rules.DelayedChanges;
import io.ashlar.metadata.locks.rules.LockConstraints;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.mirrors.rules.MirrorConstraints;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.rules.LockQuotas;
import io.ashlar.metadata.projects.rules.ProjectQuotas;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.projects.rules.SettingRules;
import io.ashlar.metadata.projects.rules.Shares;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.rules.SnapshotViews;
import io.ashlar.metadata.state.ControlState;

/**
 * The rules of format versions 2 to 4 that hold for every command. They compare the state before
 * and after it, so a new command is covered without knowing of them. A command can be nested in
 * another, so they must be idempotent. They examine only the objects that the command has changed.
 */
public final class Constraints {
    private Constraints() {}

    public static Result enforce(Step step, Command command, Result result) {
        if (step.state().versions().active() < 2
                || !(result.outcome() instanceof Outcome.Applied)) {
            return result;
        }
        Result checked =
                isAffected(step.state(), result.state())
                        ? ofVersion2(step, command, result)
                        : result;
        return step.isVersion3() && checked.outcome() instanceof Outcome.Applied
                ? ofVersion3(step, command, checked)
                : checked;
    }

    private static Result ofVersion3(Step step, Command command, Result result) {
        ControlState after = VolumeJobs.tidied(new StateChange(step.state(), result.state()));
        after = SettingRules.recorded(command, new StateChange(step.state(), after));
        after = LockConstraints.recorded(new StateChange(step.state(), after));
        Result refusal = LockConstraints.refusal(step, command, after);
        if (refusal == null && step.checksQuotas()) {
            refusal = Shares.refusal(step, command, after);
        }
        if (refusal != null) {
            return refusal;
        }
        var checked = new Result(after, result.outcome());
        return step.isVersion4() ? ofVersion4(step, command, checked) : checked;
    }

    private static Result ofVersion4(Step step, Command command, Result result) {
        if (step.checksQuotas()) {
            var change = new StateChange(step.state(), result.state());
            Result refusal = LockQuotas.refusal(step, command, change);
            if (refusal == null) {
                refusal = LockingSchedules.refusal(step, command, change);
            }
            if (refusal != null) {
                return refusal;
            }
        }
        return new Result(DelayedChanges.tidied(step, result.state()), result.outcome());
    }

    private static Result ofVersion2(Step step, Command command, Result result) {
        ControlState before = step.state();
        ControlState after = SnapshotViews.tidied(new StateChange(before, result.state()));
        after = ProjectRules.tidied(before, after);
        var change = new StateChange(before, after);
        after = FreedLuns.recorded(change, MappingRules.tidied(change));
        after = BackupMembership.tidied(before, after);
        Result refusal = MappingRules.exclusivityRefusal(step, change, after);
        if (refusal == null && step.checksQuotas()) {
            refusal = ProjectQuotas.refusal(step, command, change);
        }
        if (refusal == null) {
            refusal = ProjectRules.scheduleRefusal(step, change);
        }
        if (refusal == null) {
            refusal = SnapshotViews.refusal(step, change, after);
        }
        if (refusal == null) {
            refusal = FillRules.refusal(step, after);
        }
        if (refusal == null) {
            refusal = MirrorConstraints.refusal(step, after);
        }
        return refusal != null ? refusal : new Result(after, result.outcome());
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    private static boolean isAffected(ControlState before, ControlState after) {
        return before.volumes() != after.volumes()
                || before.hosts() != after.hosts()
                || before.mappings() != after.mappings()
                || before.hostGroups() != after.hostGroups()
                || before.schedules() != after.schedules()
                || before.imports() != after.imports()
                || before.jobs().nextId() != after.jobs().nextId()
                || before.mappingBook() != after.mappingBook()
                || before.projects() != after.projects();
    }
}
