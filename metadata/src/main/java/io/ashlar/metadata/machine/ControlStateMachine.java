package io.ashlar.metadata.machine;

import io.ashlar.common.Check;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.rules.AccessRules;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.rules.BackupRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.rules.ClusterRules;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.rules.HealthMuteRules;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.rules.HostRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.rules.JobRules;
import io.ashlar.metadata.legacy.rules.FormerMachine;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.rules.LockRules;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.rules.MirrorRules;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.NewerFormatException;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.SizeLimits;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.rules.SnapshotRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.rules.VolumeRules;
import java.util.function.LongSupplier;

/**
 * What each command does to the control state. Pure and total: the same state, index and command
 * give the same result on every node and in every run, and no command that decodes makes it throw.
 * A command whose condition does not hold changes nothing but the index, and its rejection says
 * what to do.
 */
public final class ControlStateMachine {
    private static final Step.Machine MACHINE =
            new Step.Machine() {
                @Override
                public Result apply(Step step, Command command) {
                    return ControlStateMachine.apply(step, command);
                }

                @Override
                public Result constrain(Step step, Command command, Result result) {
                    return Constraints.enforce(step, command, result);
                }
            };

    private static final Step.Machine FORMER = new FormerMachine(ControlStateMachine::dispatch);

    private ControlStateMachine() {}

    /**
     * Applies one command.
     *
     * @param index its log index; commands of one log entry share it, so it may equal the state's
     */
    public static Result apply(ControlState state, long index, Command command) {
        Check.invariant(
                index >= state.index(), "command at %s after state at %s", index, state.index());
        Step.Machine machine = state.versions().isTooOldToServe() ? FORMER : MACHINE;
        return new Step(state, index, true, ViewPolicy.REFUSE, machine)
                .attempt(step -> machine.apply(step, command));
    }

    /** See {@link ControlState#inTerm}. */
    public static ControlState inTerm(ControlState state, long term, LongSupplier hash) {
        return FormerMachine.recordsTerms(state) ? state.inTerm(term, hash) : state;
    }

    private static Result apply(Step step, Command command) {
        if (command instanceof Command.Version6 && !step.isFormat6()) {
            throw new Rejection(
                    Reason.VERSION,
                    NewerFormatException.refusal(6, step.state().versions().active()));
        }
        SizeLimits.check(command);
        Result result = dispatch(step, command);
        // The changes within these have been checked already.
        return command instanceof AccessCommand.Administer
                        || command instanceof ClusterCommand.Batch
                ? result
                : Constraints.enforce(step, command, result);
    }

    private static Result dispatch(Step step, Command command) {
        return switch (command) {
            case ClusterCommand c -> ClusterRules.apply(step, c);
            case JobCommand c -> JobRules.apply(step, c);
            case VolumeCommand c -> VolumeRules.apply(step, c);
            case SnapshotCommand c -> SnapshotRules.apply(step, c);
            case HostCommand c -> HostRules.apply(step, c);
            case ProjectCommand c -> ProjectRules.apply(step, c);
            case BackupCommand c -> BackupRules.apply(step, c);
            case MirrorCommand c -> MirrorRules.apply(step, c);
            case AccessCommand c -> AccessRules.apply(step, c);
            case LockCommand c -> LockRules.apply(step, c);
            case HealthCommand c -> HealthMuteRules.apply(step, c);
            default -> throw new IllegalArgumentException("no rules for " + command.getClass());
        };
    }
}
