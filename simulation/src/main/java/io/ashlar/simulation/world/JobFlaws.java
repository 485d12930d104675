package io.ashlar.simulation.world;

import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.TreeMap;

/** Builds the altered states for the {@link ControlFlaw}s of jobs. */
final class JobFlaws {
    private JobFlaws() {}

    /** The state with this job running. */
    static ControlState running(ControlState state, JobRecord job) {
        return with(state, job.with().state(JobRecord.State.RUNNING).ended(null).build());
    }

    /**
     * Pretends that each moving volume's current owner has held I/O since the last layer was
     * frozen.
     */
    static ControlState heldByAnybody(ControlState state) {
        ControlState held = state;
        for (JobRecord job : state.jobs().all().values()) {
            VolumeRecord volume =
                    job.kind() instanceof JobKind.MovePool move && move.held() != 0
                            ? state.volumes().get(move.volume())
                            : null;
            if (volume != null && job.isOpen()) {
                JobKind.MovePool move = (JobKind.MovePool) job.kind();
                held = with(held, job.withKind(move.withHeld(volume.accessEpoch())));
            }
        }
        return held;
    }

    static ControlState with(ControlState state, JobRecord job) {
        TreeMap<Long, JobRecord> all = new TreeMap<>(state.jobs().all());
        all.put(job.id(), job);
        return state.withJobs(new JobBoard(state.jobs().nextId(), all));
    }

    static ControlState without(ControlState state, JobRecord job) {
        TreeMap<Long, JobRecord> all = new TreeMap<>(state.jobs().all());
        all.remove(job.id());
        return state.withJobs(new JobBoard(state.jobs().nextId(), all));
    }

    /** Resets the next pool id, as if no pool had been deleted. */
    static ControlState forgettingPools(ControlState state) {
        int next = state.pools().isEmpty() ? 1 : state.pools().lastKey() + 1;
        return state.withNextPoolId(next);
    }
}
