package io.ashlar.metadata.legacy.rules;

import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.cluster.rules.CodingRules;
import io.ashlar.metadata.cluster.rules.GroupRules;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.rules.PoolMoveRules;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.legacy.CommandVersions;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.rules.MirrorRules;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.NewerFormatException;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.rules.ProjectScope;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.SizeLimits;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.rules.ReservationCommands;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * The state machine of format versions 1 to 4. It uses today's rule of a command, unless that has
 * changed. Only the texts of rejections may differ from those of the releases.
 */
public final class FormerMachine implements Step.Machine {
    private static final CodingRules CODING_WITHOUT_INVENTORY =
            new CodingRules() {
                @Override
                protected Pool adapted(Step step, Pool pool, PoolCoding coding) {
                    return pool.withCoding(coding);
                }
            };

    private final BiFunction<Step, Command, Result> today;

    /**
     * @param today applies today's rule of a command, without the constraints
     */
    public FormerMachine(BiFunction<Step, Command, Result> today) {
        this.today = today;
    }

    /** The state as it is after a finalize to the oldest version in which a node serves. */
    public static ControlState finalized(ControlState state) {
        return state.versions().isTooOldToServe()
                ? VolumeJobs.withoutOrphans(
                        state.withVersions(
                                state.versions().withActive(FormatVersion.PREVIOUS.number())))
                : state;
    }

    /** Whether the state's format version has a timeline. */
    public static boolean recordsTerms(ControlState state) {
        return state.versions().active() >= 4;
    }

    static int version(Step step) {
        return step.state().versions().active();
    }

    @Override
    public Result apply(Step step, Command command) {
        int version = version(step);
        int needed = CommandVersions.of(command);
        if (needed > version) {
            throw new Rejection(
                    Outcome.Reason.VERSION, NewerFormatException.refusal(needed, version));
        }
        if (version >= 3) {
            SizeLimits.check(command);
        }
        Result result =
                switch (version) {
                    case 4 -> ofVersion4(step, command);
                    case 3 -> ofVersion3(step, command);
                    default -> ofVersion2(step, command);
                };
        return command instanceof AccessCommand.Administer
                ? result
                : constrain(step, command, result);
    }

    /** Version 2 also checks quotas on the intermediate state. */
    @Override
    public Result applyPart(Step step, Command command) {
        return apply(version(step) >= 3 ? step.withoutQuotas() : step, command);
    }

    @Override
    public Result constrain(Step step, Command command, Result result) {
        return result.with(FormerConstraints.enforced(step, command, result.state()));
    }

    private Result ofVersion4(Step step, Command command) {
        if (command instanceof ClusterCommand.ResumeGroup resume) {
            return GroupRules.restart(step, resume);
        }
        Result result = today.apply(step, command);
        ControlState after = result.state();
        return switch (command) {
            case ClusterCommand.FinalizeUpgrade(int format)
                    when format > version(step) && format >= 3 ->
                    result.with(VolumeJobs.withoutOrphans(after));
            // A schedule did not keep its volumes that are in the trash.
            case SnapshotCommand.SetSchedule(var wanted) -> {
                var stored = Objects.requireNonNull(after.schedules().get(wanted.name()));
                yield result.with(
                        after.withSchedules(
                                SortedMaps.with(
                                        after.schedules(),
                                        wanted.name(),
                                        stored.withVolumes(wanted.volumes()))));
            }
            default -> result;
        };
    }

    private Result ofVersion3(Step step, Command command) {
        return switch (command) {
            case ClusterCommand.SetCoding c -> CODING_WITHOUT_INVENTORY.set(step, c);
            case ClusterCommand.PlaceFragments c -> CODING_WITHOUT_INVENTORY.place(step, c);
            case ClusterCommand.ReportStripes c -> CODING_WITHOUT_INVENTORY.report(step, c, false);
            case ClusterCommand.RemoveNode c -> {
                Result result = today.apply(step, c);
                yield result.with(result.state().withHistory(step.state().history()));
            }
            case JobCommand.FinishLayer c -> PoolMoveRules.finish(step, c, (_, _) -> false);
            case LockCommand.DelayChange c -> Version3Locks.delay(step, c);
            case LockCommand.AdvanceLockClock c -> Version3Locks.advance(step, c);
            case LockCommand.VoteRelease c -> Version3Locks.vote(step, c);
            case MirrorCommand.ChangeMirror c ->
                    MirrorRules.change(step, c, FormerMirrorEdits.Version3::new);
            default -> ofVersion4(step, command);
        };
    }

    /** Also of version 1, which has fewer commands. */
    private Result ofVersion2(Step step, Command command) {
        Result result =
                switch (command) {
                    case MirrorCommand.ChangeMirror c ->
                            MirrorRules.change(step, c, FormerMirrorEdits.Version2::new);
                    case ProjectCommand.InProject c -> ProjectScope.confined(step, c);
                    case VolumeCommand.ChangeReservations c ->
                            ReservationCommands.change(step, c, UnaryOperator.identity());
                    default -> ofVersion3(step, command);
                };
        return switch (command) {
            case AccessCommand.Administer(var request, _) -> withoutProject(result, request);
            case AccessCommand.ConcludeRequest(var request, _, _) ->
                    withoutProject(result, request);
            case ClusterCommand.FinalizeUpgrade _ -> result;
            default -> withOldestJobsEvicted(step.state().jobs(), result);
        };
    }

    /** Histories dropped their oldest entry, whatever its project. */
    private static Result withoutProject(Result result, AdminRequest request) {
        Administration next = result.state().administration().withDisplacedAudit(List.of());
        DoneRequest done = next.requests().get(request.key());
        return result.with(
                result.state()
                        .withAdministration(
                                done == null
                                        ? next
                                        : next.with(request.key(), done.withProject(""))));
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    private static Result withOldestJobsEvicted(JobBoard before, Result result) {
        JobBoard after = result.state().jobs();
        if (after == before) {
            return result;
        }
        JobBoard board = after;
        for (JobRecord job : before.all().values()) {
            if (!job.isOpen() && !after.all().containsKey(job.id())) {
                board = board.with(job);
            }
        }
        return result.with(result.state().withJobs(board));
    }
}
