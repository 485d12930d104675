package io.ashlar.control.backups;

import io.ashlar.backup.Backup;
import io.ashlar.backup.BackupWriter;
import io.ashlar.backup.Committed;
import io.ashlar.backup.Inventory;
import io.ashlar.backup.Pruner;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Retention;
import io.ashlar.backup.Series;
import io.ashlar.backup.SeriesTakenException;
import io.ashlar.backup.SnapshotSource;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import io.ashlar.control.contents.Pacer;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.state.ControlState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt of a policy's task. */
final class BackupWorker implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWorker.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration INDEX_PATIENCE = Duration.ofSeconds(30);

    /** A failing backup frees space after this many failures, and then after each twelve more. */
    private static final int FAILURES_BEFORE_PRUNING = 2;

    private static final int FAILURES_BETWEEN_PRUNINGS = 12;

    private final Assignment assignment;
    private final WorkerContext context;
    private final Pacer pacer;
    private long reportedNanos;

    BackupWorker(Assignment assignment, WorkerContext context) {
        this.assignment = assignment;
        this.context = context;
        this.pacer =
                new Pacer(
                        () -> assignment.policy().settings().bytesPerSecond(),
                        context.env().clock());
        reportedNanos = context.env().nanos();
    }

    @Override
    public void run() {
        try {
            try {
                attempt();
            } catch (StorageException e) {
                fail(e.getMessage());
            } catch (ControlException e) {
                fail(e.failure().message() + "; " + e.failure().remedy());
            } catch (RuntimeException | LinkageError e) {
                assignment.policy();
                LOG.error("backup policy {} has failed", assignment.name(), e);
                fail(
                        "an unexpected "
                                + e.getClass().getSimpleName()
                                + "; the log of its node has more");
            }
        } catch (CancellationException _) {
            LOG.debug("a task of backup policy {} has ended", assignment.name());
        }
    }

    private void fail(String problem) {
        assignment.policy();
        LOG.warn("backup policy {} will be retried: {}", assignment.name(), problem);
        assignment.update(next -> next.task(next.task().map(BackupTask::failed)).error(problem));
    }

    private void attempt() {
        BackupPolicy policy = assignment.policy();
        ControlState state = assignment.metadata().state();
        try (Repository repository =
                context.repositories()
                        .apply(Repositories.named(state, policy.settings().repository()), pacer)) {
            Series series = repository.series(policy.status().series());
            ObjectId committed =
                    policy.status()
                            .last()
                            .flatMap(last -> ObjectId.parse(last.object()))
                            .orElse(null);
            Committed newest;
            try {
                newest = committed == null ? null : series.history().publish(committed);
            } catch (StorageException e) {
                e.rethrowUnlessAboutObject();
                onNewestLost(policy.status(), series);
                return;
            }
            switch (assignment.kind()) {
                case BACKUP -> {
                    if (makeRoom(policy.status(), series, newest)) {
                        backUp(policy, series, newest == null ? null : newest.manifest());
                    }
                }
                case PRUNE -> prune(repository, series, Objects.requireNonNull(newest));
                case VERIFY ->
                        new PolicyVerification(
                                        assignment,
                                        repository,
                                        pacer,
                                        this::isReportDue,
                                        context.env().wallClock(),
                                        assignment.policy().status().verification())
                                .run(series, Objects.requireNonNull(newest).manifest());
            }
        } catch (SeriesTakenException e) {
            assignment.policy();
            LOG.warn(
                    "a full backup begins a new series of backup policy {}, because this cluster was restored to an earlier state or cloned: {}",
                    assignment.name(),
                    e.getMessage());
            beginSeries(Set.of(), policy.status().verification().isOpen());
        }
    }

    /** No later backup can follow that manifest, so the series is left as it is. */
    private void onNewestLost(BackupStatus status, Series series) {
        SortedSet<Long> lost = Findings.lostRuns(series, Findings.believedRuns(status));
        assignment.policy();
        LOG.error(
                "the repository has lost {} backups of policy {}, the newest among them",
                lost.size(),
                assignment.name());
        boolean isVerifying = assignment.kind() == BackupTask.Kind.VERIFY;
        beginSeries(lost, !isVerifying && status.verification().isOpen());
    }

    private void beginSeries(Set<Long> lostRuns, boolean isVerificationOpen) {
        ByteBuffer random = ByteBuffer.wrap(context.env().nonces().next(2 * Long.BYTES));
        BackupStatus begun =
                BackupStatus.begin(
                        new UUID(random.getLong(), random.getLong()), context.env().millis());
        assignment.replace(former -> {
            SortedSet<String> lost = new TreeSet<>(former.ledger().lostBackups());
            lostRuns.forEach(run -> lost.add(Backup.id(former.series(), run)));
            return begun.with(next -> {
                next.ledger(next.ledger().withLost(Findings.bounded(lost)));
                next.verification(
                        isVerificationOpen ? next.verification().opened() : next.verification());
            });
        });
    }

    /**
     * Deletes what abandoned runs have uploaded and, while attempts fail, all other garbage.
     *
     * @return false if it has abandoned this run too, so that the next one can delete its objects
     */
    private boolean makeRoom(BackupStatus status, Series series, @Nullable Committed newest) {
        BackupRun run = status.running().orElseThrow();
        boolean isStuck =
                status.task().orElseThrow().failures() % FAILURES_BETWEEN_PRUNINGS
                        == FAILURES_BEFORE_PRUNING;
        Pruner pruner = new Pruner(series);
        try {
            if (isStuck && newest != null) {
                long now = context.env().millis();
                Set<Long> expired =
                        series.pins().unpinned(Retention.expired(newest.manifest(), now), now);
                expired.removeAll(Cleanup.restoredRuns(assignment.metadata().state(), series.id()));
                pruner.prune(newest, expired);
            }
            pruner.abandonBetween(newest == null ? 0 : newest.run(), run.number());
            if (!isStuck
                    || status.ledger().isDeletionDenied()
                    || !pruner.isMostlyGarbage(run.number(), ObjectId.parse(run.object()))) {
                return true;
            }
        } catch (StorageException e) {
            LOG.info("backup policy {} frees no space: {}", assignment.name(), e.getMessage());
            return true;
        }
        assignment.update(PolicyStatuses::abandonRun);
        return false;
    }

    private void backUp(BackupPolicy policy, Series series, @Nullable Manifest previous) {
        ControlState state = assignment.metadata().state();
        BackupStatus status = policy.status();
        BackupRun run = status.running().orElseThrow();
        List<SnapshotSource> volumes = new ArrayList<>();
        run.layers()
                .forEach((volume, layer) ->
                        volumes.add(context.snapshots().of(state, volume, layer, status.last())));
        var plan =
                new BackupWriter.Plan(
                        policy.name(),
                        run.number(),
                        run.millis(),
                        volumes,
                        previous,
                        ObjectId.parse(run.object()).orElse(null),
                        () -> Cleanup.retention(assignment.metadata().state(), assignment.policy()),
                        status.damagedRuns(),
                        Cleanup.restoredRuns(state, series.id()));
        var tracker = new Tracker(run);
        ExecutorService executor = context.executors().get();
        try {
            ObjectId manifest =
                    new BackupWriter(
                                    series,
                                    plan,
                                    context.limits(),
                                    tracker,
                                    executor,
                                    context.env().nonces())
                            .write(context.env().wallClock());
            BackupRun done = tracker.run(manifest.toString());
            LOG.info(
                    "backup {} of policy {} has read {} bytes, and stored {}",
                    Backup.id(status.series(), run.number()),
                    policy.name(),
                    done.readBytes(),
                    done.storedBytes());
            SortedSet<Long> extra = extraMillis(assignment.policy(), done);
            assignment.update(next -> {
                next.ledger(next.ledger().withExtra(extra));
                next.task(next.task().map(task -> task.followedBy(BackupTask.Kind.PRUNE)));
                next.running(Optional.empty());
                next.last(Optional.of(done));
                next.error("");
            });
        } finally {
            executor.shutdownNow();
        }
    }

    /** See {@link BackupStatus.Ledger#extraMillis}. */
    private SortedSet<Long> extraMillis(BackupPolicy policy, BackupRun done) {
        ControlState state = assignment.metadata().state();
        LockSettings lock = state.locks().settings();
        long now = context.env().millis();
        SortedSet<Long> extra = policy.status().ledger().extraWithin(lock.delaySeconds(), now);
        if (lock.isClusterLocked()
                && policy.status()
                        .last()
                        .filter(last ->
                                policy.settings().isInOnePeriod(last.millis(), done.millis()))
                        .isPresent()) {
            extra.add(now);
        }
        return Findings.bounded(extra);
    }

    /** Records a backup's progress and checkpoints in the control state. */
    private final class Tracker implements BackupWriter.Listener {
        private final BackupRun begun;
        private BackupWriter.Progress progress = new BackupWriter.Progress(0, 0, 0);
        private String checkpoint;

        Tracker(BackupRun begun) {
            this.begun = begun;
            this.checkpoint = begun.object();
        }

        BackupRun run(String object) {
            return begun.advanced(
                    object,
                    begun.readBytes() + progress.readBytes(),
                    begun.storedBytes() + progress.storedBytes());
        }

        @Override
        public void onProgress(BackupWriter.Progress now) {
            progress = now;
            if (isReportDue()) {
                assignment.update(this::advance);
            }
        }

        @Override
        public void onCheckpoint(ObjectId object) {
            checkpoint = object.toString();
            assignment.update(next -> {
                advance(next);
                PolicyStatuses.changeTask(next, BackupTask::withoutFailures);
                next.error("");
            });
        }

        private void advance(BackupStatusBuilder next) {
            long done = progress.position();
            PolicyStatuses.changeTask(next, task -> task.advanced(done, task.totalBytes()));
            next.running(Optional.of(run(checkpoint)));
        }
    }

    private boolean isReportDue() {
        boolean isDue = context.env().nanos() - reportedNanos >= PROGRESS_NANOS;
        if (isDue) {
            reportedNanos = context.env().nanos();
        }
        return isDue;
    }

    private void prune(Repository repository, Series series, Committed newest) {
        Inventory pruned = tryToPrune(series, newest);
        Inventory inventory =
                (pruned != null ? pruned : Inventory.of(series, newest.manifest()))
                        .checked(Set.of());
        repository.catalog().completeIndex(INDEX_PATIENCE);
        Consumer<BackupStatusBuilder> findings =
                next -> {
                    Findings.record(next, inventory);
                    next.ledger(
                            next.ledger()
                                    .withRuns(next.ledger().retainedRuns(), pruned == null)
                                    .withUnreadable(Findings.unreadable(newest.manifest())));
                    next.isRequested(next.isRequested() || inventory.needsRepair());
                };
        try {
            repository.extendLocks(series.id(), assignment::policy);
        } catch (StorageException e) {
            assignment.update(findings); // It may be another series that keeps failing.
            throw e;
        }
        assignment.update(findings.andThen(PolicyStatuses::endTask));
    }

    /** Null if the credentials may not delete, which is deliberate and not a failure. */
    private @Nullable Inventory tryToPrune(Series series, Committed newest) {
        try {
            return new Pruner(series).prune(newest, Set.of());
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.UNDELETABLE) {
                throw e;
            }
            LOG.info("backup policy {} is not pruned: {}", assignment.name(), e.getMessage());
            return null;
        }
    }
}
