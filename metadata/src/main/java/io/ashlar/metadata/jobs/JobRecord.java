package io.ashlar.metadata.jobs;

import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.model.JobStamp;
import io.soabase.recordbuilder.core.RecordBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A long-running job. It survives any change of leader, since its remaining work follows from the
 * control state; {@code done} and {@code total} are the control loop's last count.
 *
 * @param id never reused
 * @param note why it is stalled, or how it ended; may be empty
 * @param done completed placement groups out of {@code total}, which may grow
 * @param left of a per-group job: the remaining groups
 * @param ended when and by whom; null while it is open
 * @param index log index of the last change
 */
@RecordBuilder
public record JobRecord(
        long id,
        JobKind kind,
        State state,
        String note,
        long done,
        long total,
        GroupSet left,
        JobStamp started,
        @Nullable JobStamp ended,
        long index)
        implements JobRecordBuilder.With {
    /** The state of a job. */
    public enum State {
        RUNNING,
        /** Starts no new work; work in progress completes. */
        PAUSED,
        CANCELLED,
        DONE,
        FAILED;

        /** Whether it is running or paused. */
        public boolean isOpen() {
            return this == RUNNING || this == PAUSED;
        }
    }

    public static JobRecord begun(
            long id, JobKind kind, long total, GroupSet left, JobStamp started, long index) {
        return new JobRecord(id, kind, State.RUNNING, "", 0, total, left, started, null, index);
    }

    public boolean isOpen() {
        return state.isOpen();
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    /** A paused or resumed copy. */
    public JobRecord paused(boolean isPaused, long at) {
        State next = isPaused ? State.PAUSED : State.RUNNING;
        JobKind now = kind instanceof JobKind.MovePool move ? move.released() : kind;
        return with().kind(now).state(next).ended(null).index(at).build();
    }

    /** A copy with new progress. */
    public JobRecord advanced(
            long newDone, long newTotal, String newNote, GroupSet newLeft, long at) {
        return new JobRecord(
                id, kind, state, newNote, newDone, newTotal, newLeft, started, null, at);
    }

    /** A copy that starts the round for another layer, with these groups remaining. */
    public JobRecord withRound(JobKind newKind, GroupSet newLeft, long at) {
        return advanced(total, total + newLeft.size(), note, newLeft, at).withKind(newKind);
    }

    /** An ended copy. */
    public JobRecord ended(State how, String why, JobStamp stamp, long at) {
        return with().state(how).note(why).left(GroupSet.EMPTY).ended(stamp).index(at).build();
    }
}
