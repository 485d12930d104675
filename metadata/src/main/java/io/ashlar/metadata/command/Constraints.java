package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.state.ControlState;

/**
 * The rules of format version 2 that hold for every command. They compare the state before and
 * after it, so a new command is covered without knowing of them. A command can be nested in
 * another, so they must be idempotent. They examine only the objects that the command has changed.
 */
final class Constraints {
    private Constraints() {}

    static Result enforce(Step step, Command command, Result result) {
        ControlState before = step.state();
        if (before.versions().active() < 2
                || !(result.outcome() instanceof Outcome.Applied)
                || !isAffected(before, result.state())) {
            return result;
        }
        ControlState after = SnapshotViews.tidied(new StateChange(before, result.state()));
        after = ProjectRules.tidied(before, after);
        var change = new StateChange(before, after);
        after = FreedLuns.recorded(change, MappingRules.tidied(change));
        after = BackupMembership.tidied(before, after);
        Result refusal = MappingRules.exclusivityRefusal(step, change, after);
        if (refusal == null && step.checksQuotas()) {
            refusal = ProjectQuotas.refusal(step, change);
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
