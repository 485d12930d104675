package io.ashlar.control.backups;

import io.ashlar.backup.Futures;
import io.ashlar.common.time.Scheduler;
import io.ashlar.control.core.Waits;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.model.Outcome;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A worker's access to its policy. Every method throws a {@link CancellationException} once the
 * task is no longer this one.
 */
record Assignment(
        MetadataClient metadata, Scheduler scheduler, String name, long id, BackupTask.Kind kind) {
    private static final Duration RETRY = Duration.ofMillis(100);

    BackupPolicy policy() {
        BackupPolicy policy = metadata.state().backups().policies().get(name);
        if (policy == null
                || Thread.currentThread().isInterrupted()
                || policy.status()
                        .task()
                        .filter(task -> task.id() == id && task.kind() == kind && !task.isFailed())
                        .isEmpty()) {
            throw new CancellationException("the task has ended");
        }
        return policy;
    }

    /** Retries until the change is committed. It must be idempotent, or end the task. */
    void update(Consumer<BackupStatusBuilder> change) {
        replace(status -> status.with(change));
    }

    void replace(UnaryOperator<BackupStatus> change) {
        while (true) {
            BackupPolicy policy = policy();
            BackupStatus status = change.apply(policy.status());
            var outcome = new CompletableFuture<Outcome>();
            metadata.submit(
                    new BackupCommand.SetBackupStatus(name, policy.revision(), status),
                    Runnable::run,
                    outcome::complete);
            if (Futures.await(outcome) instanceof Outcome.Applied) {
                return;
            }
            Waits.sleep(scheduler, RETRY.toNanos());
        }
    }
}
