package io.ashlar.metadata.jobs.rules;

import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobKind.MovePool;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.rules.CopyPointRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Commands that move a volume to another pool (ADR 18). Frozen layers are copied one after the
 * other. The last one is frozen while the volume's owner holds, and the command that reports its
 * last group switches the pool, provided that the owner has not changed, and nothing of {@link
 * PoolMoves#obstacle} applies.
 */
public final class PoolMoveRules {
    private PoolMoveRules() {}

    // ---- commands

    static Result start(Step step, MovePool wanted, JobStamp stamp) {
        ControlState state = step.state();
        VolumeRecord volume = step.liveVolume(wanted.volume());
        String start = "volume " + volume.name() + " ";
        Pool pool = state.pools().get(wanted.pool());
        if (pool == null) {
            throw Rejection.notFound("there is no pool " + wanted.pool() + "; list the pools");
        }
        if (volume.pool() == pool.id()) {
            throw Rejection.invalid(start + "is in pool " + pool.name() + " already");
        }
        if (wanted.base() < 0 || wanted.base() >= pool.striping().initial()) {
            throw Rejection.invalid(
                    start + "cannot begin at group " + wanted.base() + " of pool " + pool.name());
        }
        List<VolumeRecord> clones = state.clonesOf(volume.id(), 0);
        if (!clones.isEmpty()) {
            String clone = clones.getFirst().name();
            throw Rejection.inUse(
                    start
                            + "has a dependent clone, volume "
                            + clone
                            + ", which would be left behind; flatten it first, with 'ashlar"
                            + " volume flatten "
                            + clone
                            + "', and delete its snapshots");
        }
        Refusals.requireNoImport(step, volume);
        if (state.jobs()
                .hasOpen(job ->
                        job instanceof JobKind.Flatten(var id, _) && id.equals(volume.id()))) {
            throw Rejection.inUse(
                    start
                            + "is being flattened; let that job end, or cancel it: a move does the same");
        }
        MovePool begun = MovePool.to(volume.id(), pool.id(), wanted.base());
        long due = begun.due(volume);
        return JobRules.begin(
                withoutArrived(step, begun, stamp),
                begun.withCopying(due),
                due == 0 ? GroupSet.EMPTY : groups(state, pool.id()),
                stamp);
    }

    /** Ends a previous move that has completed but is not yet marked as done. */
    private static Step withoutArrived(Step step, MovePool next, JobStamp stamp) {
        ControlState state = step.state();
        return state.jobs()
                .openLike(next)
                .filter(job ->
                        job.isRunning()
                                && job.kind() instanceof MovePool former
                                && !PoolMoves.isInProgress(state, former))
                .map(job -> job.ended(JobRecord.State.DONE, "", stamp, step.index()))
                .map(ended -> step.on(JobRules.with(state, ended)))
                .orElse(step);
    }

    private static GroupSet groups(ControlState state, int pool) {
        return GroupSet.of(JobRules.groups(state, pool));
    }

    /** Freezes the writes since the last layer, to be copied next. */
    static Result freeze(Step step, JobCommand.FreezeForMove command) {
        JobRecord job = step.state().jobs().all().get(command.job());
        if (job == null || !job.isRunning() || !(job.kind() instanceof MovePool move)) {
            throw noMove(command.job());
        }
        VolumeRecord volume = step.state().volumes().get(move.volume());
        if (volume == null || volume.isTrashed() || volume.pool() == move.pool()) {
            throw noMove(command.job());
        }
        if (move.copying() != 0) {
            throw Rejection.inUse("volume " + volume.name() + ": its last layer is being copied");
        }
        Result frozen =
                CopyPointRules.take(
                        step,
                        new SnapshotCommand.TakeCopyPoint(
                                move.volume(), command.expectedAccessEpoch(), command.key()));
        ControlState next = frozen.state();
        MovePool further =
                move.onFrozen(volume.layer(), command.isLast() ? command.expectedAccessEpoch() : 0);
        return step.applied(round(step, next, job, further), volume.layer());
    }

    /** Starts a round in which all groups of the new pool copy the oldest layer that they lack. */
    private static ControlState round(Step step, ControlState state, JobRecord job, MovePool move) {
        long due = move.due(state.volume(move.volume()));
        GroupSet left = due == 0 ? GroupSet.EMPTY : groups(state, move.pool());
        return state.withJobs(
                state.jobs().with(job.withRound(move.withCopying(due), left, step.index())));
    }

    /** A group of the new pool has copied a layer. */
    static Result finish(Step step, JobCommand.FinishLayer command) {
        return finish(step, command, (state, move) -> PoolMoves.obstacle(state, move).isPresent());
    }

    /** As above, with the test of whether a move must not complete yet. */
    public static Result finish(
            Step step,
            JobCommand.FinishLayer command,
            BiPredicate<ControlState, MovePool> mustWait) {
        ControlState state = step.state();
        JobRecord job = state.jobs().all().get(command.job());
        if (job == null || !job.isOpen() || !(job.kind() instanceof MovePool move)) {
            throw noMove(command.job());
        }
        GroupSet left = job.left().without(command.pg());
        if (move.copying() != command.layer() || left == job.left()) {
            return step.applied(state); // a duplicate
        }
        JobRecord further =
                job.advanced(
                        job.total() - left.size(), job.total(), job.note(), left, step.index());
        state = state.withJobs(state.jobs().with(further));
        VolumeRecord volume = state.volumes().get(move.volume());
        if (!left.isEmpty() || volume == null) {
            return step.applied(state);
        }
        MovePool copied = mustWait.test(state, move) ? move.onCopied().released() : move.onCopied();
        state = round(step, state, further, copied);
        boolean isWhole = copied.due(volume) == 0 && PoolMoves.isHeld(state, volume);
        return step.applied(
                isWhole && state.clonesOf(volume.id(), 0).isEmpty()
                        ? state.withVolume(
                                volume.movedTo(
                                        copied.pool(), copied.base(), copied.first(), step.index()))
                        : state);
    }

    private static Rejection noMove(long job) {
        return Rejection.notFound("job " + job + " moves no volume any more");
    }
}
