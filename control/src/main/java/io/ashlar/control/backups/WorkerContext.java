package io.ashlar.control.backups;

import io.ashlar.backup.BackupWriter;
import io.ashlar.backup.Repository;
import io.ashlar.backup.SnapshotSource;
import io.ashlar.common.VolumeId;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * What a {@link BackupWorker} uses outside the control state.
 *
 * @param repositories opens one, with the pace of its uploads
 * @param executors makes one for the reads and uploads of an attempt
 */
record WorkerContext(
        BiFunction<BackupRepository, LongConsumer, Repository> repositories,
        Snapshots snapshots,
        Supplier<ExecutorService> executors,
        BackupWriter.Limits limits,
        Environment env) {
    interface Snapshots {
        /**
         * @param last the policy's previous backup
         */
        SnapshotSource of(
                ControlState state, VolumeId volume, long layer, Optional<BackupRun> last);
    }

    static WorkerContext of(Repositories repositories, SnapshotContents contents, Environment env) {
        return new WorkerContext(
                repositories::open,
                (state, volume, layer, last) ->
                        ClusterSnapshot.of(contents, state, volume, layer, last),
                () -> Executors.newCachedThreadPool(env.clock().platformThreads("backup-io")),
                BackupWriter.Limits.DEFAULT,
                env);
    }
}
