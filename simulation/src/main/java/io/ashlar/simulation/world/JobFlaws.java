package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds the altered states for the {@link ControlFlaw}s of jobs. */
final class JobFlaws {
    private JobFlaws() {}

    /** The state with this job running. */
    static ControlState running(ControlState state, JobRecord job) {
        return with(state, job.with().state(JobRecord.State.RUNNING).ended(null).build());
    }

    /** Counts one more group as done, without removing one from the remaining set. */
    static JobRecord oneMoreDone(JobRecord job) {
        return job.withDone(job.done() + 1);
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
        return withJobs(state, new JobBoard(state.jobs().nextId(), all));
    }

    static ControlState without(ControlState state, JobRecord job) {
        TreeMap<Long, JobRecord> all = new TreeMap<>(state.jobs().all());
        all.remove(job.id());
        return withJobs(state, new JobBoard(state.jobs().nextId(), all));
    }

    static ControlState withJobs(ControlState state, JobBoard jobs) {
        return of(state, state.nodes(), jobs);
    }

    /** Restores the nodes of an earlier state. */
    static ControlState withNodesOf(ControlState state, ControlState before) {
        return of(state, before.nodes(), state.jobs());
    }

    /** Resets the next pool id, as if no pool had been deleted. */
    static ControlState forgettingPools(ControlState state) {
        int next = state.pools().isEmpty() ? 1 : state.pools().lastKey() + 1;
        return of(state, next, state.nodes(), state.jobs());
    }

    private static ControlState of(
            ControlState state, SortedMap<NodeId, NodeRecord> nodes, JobBoard jobs) {
        return of(state, state.nextPoolId(), nodes, jobs);
    }

    private static ControlState of(
            ControlState state,
            int nextPoolId,
            SortedMap<NodeId, NodeRecord> nodes,
            JobBoard jobs) {
        return state.with().nextPoolId(nextPoolId).nodes(nodes).jobs(jobs).build();
    }
}
