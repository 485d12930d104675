package io.ashlar.metadata.machine;

import io.ashlar.common.Check;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.rules.AccessRules;
import io.ashlar.metadata.access.rules.AdministrationRules;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.rules.BackupRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.rules.ClusterRules;
import io.ashlar.metadata.cluster.rules.UpgradeRules;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.rules.HealthMuteRules;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.rules.HostRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.rules.JobRules;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.rules.LockRules;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.rules.MirrorRules;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.rules.ProjectRules;
import io.ashlar.metadata.projects.rules.Shares;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.rules.SnapshotRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.rules.VolumeRules;
import java.util.Optional;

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

    private ControlStateMachine() {}

    /**
     * Applies one command.
     *
     * @param index its log index; commands of one log entry share it, so it may equal the state's
     */
    public static Result apply(ControlState state, long index, Command command) {
        return new Step(state, index, true, ViewPolicy.REFUSE, MACHINE)
                .attempt(step -> apply(step, command));
    }

    private static Result apply(Step step, Command command) {
        ControlState state = step.state();
        long index = step.index();
        Check.invariant(
                index >= state.index(), "command at %s after state at %s", index, state.index());
        Optional<Outcome.Rejected> tooNew = UpgradeRules.refusal(state, index, command);
        if (tooNew.isPresent()) {
            throw new Rejection(tooNew.get().reason(), tooNew.get().message());
        }
        Result result = dispatch(step, command);
        // The change within a request has been checked already.
        return command instanceof AccessCommand.Administer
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

    /**
     * Before format version 3 the state machine does not check the bounds of {@link Shares}, so the
     * API does, on its own view. Concurrent requests can exceed a bound slightly, but stay far
     * below what an older build decodes.
     */
    public static Optional<Outcome.Rejected> refusalBeforeFinalize(
            ControlState state, Command command) {
        if (state.versions().active() >= 3) {
            return Optional.empty();
        }
        long index = state.index() + 1;
        ControlState after = apply(state, index, command).state();
        Result result =
                new Step(state, index, true, ViewPolicy.REFUSE, MACHINE)
                        .attempt(step -> checkBounds(step, command, after));
        return result.outcome() instanceof Outcome.Rejected rejected
                ? Optional.of(rejected)
                : Optional.empty();
    }

    private static Result checkBounds(Step step, Command command, ControlState after) {
        if (command instanceof AccessCommand.Administer(var request, var change)) {
            AdministrationRules.checkSteps(request);
            Shares.check(step, change, after);
        } else {
            Shares.check(step, command, after);
        }
        return step.applied(after);
    }
}
