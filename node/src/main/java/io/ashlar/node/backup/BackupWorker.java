package io.ashlar.node.backup;

import io.ashlar.backup.Backup;
import io.ashlar.backup.BackupWriter;
import io.ashlar.backup.Inventory;
import io.ashlar.backup.Pruner;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Retention;
import io.ashlar.backup.Series;
import io.ashlar.backup.SnapshotSource;
import io.ashlar.backup.Verifier;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.Nonces;
import io.ashlar.metadata.state.BackupPolicy;
import io.ashlar.metadata.state.BackupRun;
import io.ashlar.metadata.state.BackupStatus;
import io.ashlar.metadata.state.BackupTask;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ExternalBase;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.snapshots.Pacer;
import io.ashlar.node.api.snapshots.SnapshotContents;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt of a policy's task. */
final class BackupWorker implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWorker.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Assignment assignment;
    private final Repositories repositories;
    private final SnapshotContents contents;
    private final Pacer pacer;
    private long reportedNanos = System.nanoTime();

    BackupWorker(Assignment assignment, Repositories repositories, SnapshotContents contents) {
        this.assignment = assignment;
        this.repositories = repositories;
        this.contents = contents;
        this.pacer = new Pacer(() -> assignment.policy().settings().bytesPerSecond());
    }

    @Override
    public void run() {
        try {
            try {
                attempt();
            } catch (StorageException e) {
                fail(e.getMessage());
            } catch (ApiException e) {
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
        assignment.update(next -> {
            next.task = next.task.map(BackupTask::failed);
            next.error = problem;
        });
    }

    private void attempt() {
        BackupPolicy policy = assignment.policy();
        ControlState state = assignment.metadata().state();
        try (Repository repository =
                repositories.open(
                        Repositories.named(state, policy.settings().repository()), pacer)) {
            Series series = repository.series(policy.status().series());
            ObjectId committed =
                    policy.status()
                            .last()
                            .flatMap(last -> ObjectId.parse(last.object()))
                            .orElse(null);
            Manifest newest;
            try {
                newest = committed == null ? null : series.publish(committed);
            } catch (StorageException e) {
                e.rethrowUnlessDataLoss();
                beginSeries();
                return;
            }
            switch (assignment.kind()) {
                case BACKUP -> backUp(policy, series, newest);
                case PRUNE ->
                        prune(
                                series,
                                Objects.requireNonNull(committed),
                                Objects.requireNonNull(newest));
                case VERIFY -> verify(policy, series, Objects.requireNonNull(newest));
            }
        }
    }

    /** Without the newest manifest, nothing says what the series needs. So it is left as it is. */
    private void beginSeries() {
        LOG.error(
                "the newest manifest of backup policy {} is lost, so a full backup begins a new series",
                assignment.name());
        assignment.replace(_ -> BackupStatus.begin(UUID.randomUUID(), System.currentTimeMillis()));
    }

    private void backUp(BackupPolicy policy, Series series, @Nullable Manifest previous) {
        ControlState state = assignment.metadata().state();
        BackupStatus status = policy.status();
        BackupRun run = status.running().orElseThrow();
        List<SnapshotSource> volumes = new ArrayList<>();
        run.layers()
                .forEach((volume, layer) ->
                        volumes.add(
                                ClusterSnapshot.of(contents, state, volume, layer, status.last())));
        Set<Long> restoring = new HashSet<>();
        for (ExternalBase base : state.backups().bases().values()) {
            if (base instanceof ExternalBase.OfBackup backup
                    && backup.series().equals(status.series())) {
                restoring.add(backup.run());
            }
        }
        BackupPolicy.Keep keep = policy.settings().keep();
        var plan =
                new BackupWriter.Plan(
                        policy.name(),
                        run.number(),
                        run.millis(),
                        volumes,
                        previous,
                        ObjectId.parse(run.object()).orElse(null),
                        new Retention(keep.last(), keep.daily(), keep.weekly(), keep.monthly()),
                        status.damagedRuns(),
                        restoring);
        var tracker = new Tracker(run);
        ExecutorService executor = Executors.newCachedThreadPool(Repositories.threads("backup-io"));
        try {
            ObjectId manifest =
                    new BackupWriter(
                                    series,
                                    plan,
                                    BackupWriter.Limits.DEFAULT,
                                    tracker,
                                    executor,
                                    Nonces.system())
                            .write(System::currentTimeMillis);
            BackupRun done = tracker.run(manifest.toString());
            LOG.info(
                    "backup {} of policy {} has read {} bytes, and stored {}",
                    Backup.id(status.series(), run.number()),
                    policy.name(),
                    done.readBytes(),
                    done.storedBytes());
            assignment.update(next -> {
                next.task = next.task.map(task -> task.followedBy(BackupTask.Kind.PRUNE));
                next.running = Optional.empty();
                next.last = Optional.of(done);
                next.error = "";
            });
        } finally {
            executor.shutdownNow();
        }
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
                assignment.update(next -> {
                    next.task =
                            next.task.map(task -> task.advanced(now.position(), task.totalBytes()));
                    next.running = Optional.of(run(checkpoint));
                });
            }
        }

        @Override
        public void onCheckpoint(ObjectId object) {
            checkpoint = object.toString();
            assignment.update(next -> {
                next.task =
                        next.task.map(task ->
                                task.advanced(progress.position(), task.totalBytes())
                                        .withoutFailures());
                next.running = Optional.of(run(checkpoint));
                next.error = "";
            });
        }
    }

    private boolean isReportDue() {
        boolean isDue = System.nanoTime() - reportedNanos >= PROGRESS_NANOS;
        if (isDue) {
            reportedNanos = System.nanoTime();
        }
        return isDue;
    }

    private void prune(Series series, ObjectId committed, Manifest newest) {
        Inventory inventory = Pruner.prune(series, committed, newest);
        assignment.update(next -> end(next, inventory));
    }

    private static void end(BackupStatus.Draft next, Inventory inventory) {
        next.task = Optional.empty();
        next.error = "";
        next.damagedRuns = inventory.damagedRuns();
        next.repositoryBytes = inventory.bytes();
    }

    private void verify(BackupPolicy policy, Series series, Manifest newest) {
        Inventory inventory = Inventory.of(series, newest);
        long total = inventory.bytes();
        BackupStatus.Verification begun = policy.status().verification();
        Optional<ObjectId> cursor = ObjectId.parse(begun.cursor());
        long done = 0;
        for (var pack : inventory.packs().entrySet()) {
            done += pack.getValue();
            if (cursor.isPresent() && pack.getKey().compareTo(cursor.get()) <= 0) {
                continue;
            }
            assignment.policy();
            pacer.accept(pack.getValue());
            if (!Verifier.verify(series, pack.getKey(), pack.getValue())) {
                LOG.warn("pack {} of backup policy {} is damaged", pack.getKey(), policy.name());
            }
            long position = done;
            if (isReportDue()) {
                assignment.update(next -> {
                    next.task =
                            next.task.map(task -> task.advanced(position, total).withoutFailures());
                    next.verification =
                            new BackupStatus.Verification(
                                    true, pack.getKey().toString(), begun.doneMillis());
                });
            }
        }
        Inventory after = Inventory.of(series, newest);
        assignment.update(next -> {
            end(next, after);
            next.verification =
                    new BackupStatus.Verification(false, "", System.currentTimeMillis());
            next.isRequested |= after.damagedRuns().contains(newest.run());
        });
    }
}
