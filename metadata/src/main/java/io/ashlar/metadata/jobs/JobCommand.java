package io.ashlar.metadata.jobs;

import io.ashlar.common.PgId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.snapshots.SnapshotCommand;

/** The commands for jobs and their settings. */
public sealed interface JobCommand extends Command {
    /**
     * Starts a job unless an equivalent one is open; the result's value is its id. A drain also
     * changes the node's state.
     */
    record StartJob(JobKind kind, JobStamp stamp) implements JobCommand {}

    /** Pauses, resumes or cancels an open job. A cancelled drain makes its node active again. */
    record ChangeJob(long job, Wish wish, JobStamp stamp) implements JobCommand {
        /** The requested change. */
        public enum Wish {
            PAUSE,
            RESUME,
            CANCEL
        }
    }

    /**
     * The control loop's update of a running job.
     *
     * @param expectedIndex {@link JobRecord#index} of the job that the update is based on
     * @param state RUNNING, or the final state
     */
    record AdvanceJob(
            long job,
            long expectedIndex,
            JobRecord.State state,
            long done,
            long total,
            String note,
            JobStamp stamp)
            implements JobCommand {}

    /**
     * A primary has finished its part of a per-group job. Idempotent. The last one of a {@link
     * JobKind.Flatten} removes the volume's dependency on its parent layers.
     */
    record FinishGroup(long job, PgId pg) implements JobCommand {}

    /**
     * Freezes a volume's contents for the {@link JobKind.MovePool} with that id, if the access
     * epoch matches; the result's value is the layer. The owner has drained admitted I/O and holds
     * new I/O.
     *
     * @param key as in {@link SnapshotCommand.TakeCopyPoint}
     * @param isLast whether the owner keeps holding, so that the volume can switch pools as soon as
     *     this layer is copied
     */
    record FreezeForMove(long job, long expectedAccessEpoch, CopyPointKey key, boolean isLast)
            implements JobCommand {}

    /**
     * A placement group of the destination pool has copied a layer. The last one switches the
     * volume's pool, if its owner is still holding. Idempotent.
     */
    record FinishLayer(long job, PgId pg, long layer) implements JobCommand {}

    /** Changes the cluster's settings, if they are still as expected. */
    record ChangeSettings(ClusterSettings expected, ClusterSettings wanted) implements JobCommand {}
}
