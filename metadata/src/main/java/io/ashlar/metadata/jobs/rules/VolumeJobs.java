package io.ashlar.metadata.jobs.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeRecord;

/** Ends jobs together with their volume. */
public final class VolumeJobs {
    public static final String DELETED = "the volume was deleted";

    private VolumeJobs() {}

    /** Whether the job's volume is gone. A scrub continues while its volume keeps its data. */
    public static boolean isOrphaned(ControlState state, JobKind kind) {
        return kind instanceof JobKind.Scrub scrub
                ? scrub.volume().filter(id -> !state.volumes().containsKey(id)).isPresent()
                : ProjectView.volumeOf(kind).filter(id -> isGone(state, id)).isPresent();
    }

    private static boolean isGone(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        return volume == null || volume.isTrashed();
    }

    public static ControlState tidied(StateChange change) {
        ControlState after = change.after();
        return change.volumes().stream().anyMatch(id -> isGone(after, id))
                ? withoutOrphans(after)
                : after;
    }

    /**
     * @param state at the index of the command
     */
    public static ControlState withoutOrphans(ControlState state) {
        ControlState next = state;
        for (JobRecord job : state.jobs().open().toList()) {
            if (isOrphaned(state, job.kind())) {
                next =
                        JobRules.with(
                                next,
                                job.ended(
                                        JobRecord.State.FAILED,
                                        DELETED,
                                        stamp(state, job),
                                        state.index()));
            }
        }
        return next;
    }

    private static JobStamp stamp(ControlState state, JobRecord job) {
        long millis = Math.max(job.started().millis(), JobRules.latestMillis(state));
        return new JobStamp(job.started().node(), millis, false);
    }
}
