package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Futures;
import io.ashlar.backup.Repository;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs one {@link Cleanup} at a time for each repository. It may take longer than a request, so it
 * continues in the background, and a retry of the request waits for the same cleanup. Thread-safe.
 */
public final class Cleanups {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final Schemas.BackupCleanup RUNNING =
            new Schemas.BackupCleanup(false, List.of(), 0, null, List.of());

    private static final class Job {
        final String request;
        final FutureTask<Schemas.BackupCleanup> task;
        volatile long askedNanos;

        Job(String request, FutureTask<Schemas.BackupCleanup> task) {
            this.request = request;
            this.task = task;
        }

        /** Whether it has ended, and its client no longer waits for the result. */
        boolean isStale(long nowNanos) {
            return task.isDone() && nowNanos - askedNanos > 2 * WAIT.toNanos();
        }
    }

    private final ControlAccess control;
    private final Repositories repositories;
    private final Map<String, Job> jobs = new HashMap<>();

    public Cleanups(ControlAccess control, Repositories repositories) {
        this.control = control;
        this.repositories = repositories;
    }

    /**
     * @param request equal for retries of one request
     */
    public Schemas.BackupCleanup run(
            BackupRepository repository,
            String request,
            boolean isDryRun,
            Function<Cleanup, Schemas.BackupCleanup> work) {
        String key = repository.name() + (isDryRun ? " (dry run)" : "");
        Job job =
                join(
                        key,
                        request,
                        () -> {
                            try (Repository open = repositories.open(repository, _ -> {})) {
                                Schemas.BackupCleanup result =
                                        work.apply(
                                                new Cleanup(
                                                        control,
                                                        open,
                                                        control.env().millis(),
                                                        isDryRun));
                                if (!isDryRun) {
                                    retryFailedTasks(repository.name());
                                }
                                return result;
                            }
                        });
        try {
            control.env().clock().get(job.task, WAIT.toNanos());
        } catch (TimeoutException _) {
            return RUNNING;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return RUNNING;
        } catch (ExecutionException _) {
            // Thrown below.
        }
        synchronized (this) {
            jobs.remove(key, job);
        }
        return Futures.await(job.task);
    }

    private synchronized Job join(
            String key, String request, Callable<Schemas.BackupCleanup> work) {
        jobs.values().removeIf(each -> each.isStale(control.env().nanos()));
        Job job = jobs.get(key);
        if (job == null || (job.task.isDone() && !job.request.equals(request))) {
            job = new Job(request, new FutureTask<>(work));
            jobs.put(key, job);
            control.env().clock().platformThreads("backup-cleanup").newThread(job.task).start();
        } else if (!job.request.equals(request)) {
            throw ControlException.conflict(
                    "in_use",
                    "this node is still deleting or pruning in repository " + key,
                    "try again when that is complete");
        }
        job.askedNanos = control.env().nanos();
        return job;
    }

    /** They may have failed for lack of space. */
    private void retryFailedTasks(String repository) {
        for (BackupPolicy policy : control.current().backups().policies().values()) {
            if (policy.settings().repository().equals(repository)
                    && policy.status().task().filter(BackupTask::isFailed).isPresent()) {
                PolicyStatuses.update(control, policy.name(), PolicyStatuses::retryAtOnce);
            }
        }
    }
}
