package io.ashlar.control.backups;

import io.ashlar.backup.Backup;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the Raft leader: starts backups and verifications, assigns failed tasks again, and deletes the
 * snapshots that no policy needs. All progress is in the control state, so the next leader
 * continues. It never calls a repository.
 */
public final class BackupScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int RETRY_DOUBLINGS_MAX = 6;

    /**
     * Exceeds any normal clock skew; a time further in the future was recorded by a wrong clock.
     */
    private static final long AHEAD_MILLIS = 5 * 60_000;

    private static final String SNAPSHOT_PREFIX = "backup-";
    private static final Pattern SNAPSHOT_NAME =
            Pattern.compile(SNAPSHOT_PREFIX + "[0-9a-f]{8}-\\d+");

    /** Since when this leader has seen a policy unable to proceed at one revision. */
    private record Wait(long revision, long sinceNanos) {}

    private final MetadataClient metadata;
    private final ControlAccess control;
    private final VolumeSnapshots snapshots;
    private final Predicate<ProcessId> isReachable;

    private final Map<String, Wait> waits = new HashMap<>();

    private long sweptIndex = -1;

    public BackupScheduler(
            MetadataClient metadata,
            VolumeSnapshots snapshots,
            Predicate<ProcessId> isReachable,
            Environment env) {
        this.metadata = metadata;
        this.control = new ControlAccess(metadata, env);
        this.snapshots = snapshots;
        this.isReachable = isReachable;
    }

    public Task task() {
        return Task.every("backup policies", POLL_INTERVAL, this::runOnce)
                .onLeader(metadata::isLeader);
    }

    void runOnce() {
        ControlState state = metadata.state();
        if (state.recovery().isOpen()) {
            return; // held volumes may have wrong contents
        }
        waits.keySet().retainAll(state.backups().policies().keySet());
        // The policy that has waited longest gets the next free worker.
        List<BackupPolicy> policies = new ArrayList<>(state.backups().policies().values());
        policies.sort(Comparator.comparingLong(BackupPolicy::revision));
        for (BackupPolicy policy : policies) {
            Task.noteProgress();
            try {
                advance(metadata.state(), policy);
            } catch (ControlException e) {
                LOG.debug("backup policy {} is not advanced: {}", policy.name(), e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("backup policy {} is not advanced", policy.name(), e);
            }
        }
        deleteSnapshots(metadata.state());
    }

    private void advance(ControlState state, BackupPolicy policy) {
        BackupStatus status = policy.status();
        long now = control.env().millis();
        BackupTask task = status.task().orElse(null);
        boolean isDue = status.isRequested() || policy.settings().due(now) > status.dueMillis();
        if (status.dueMillis() > now + AHEAD_MILLIS) {
            set(policy, next -> next.dueMillis(now));
        } else if (status.running().filter(run -> !isReadable(state, run)).isPresent()) {
            set(policy, PolicyStatuses::abandonRun);
        } else if (isDue && yieldsToBackup(task) && !policy.availableVolumes(state).isEmpty()) {
            if (status.error().isEmpty() || hasWaited(policy, 0)) {
                WorkerChoice.of(state, policy, isReachable)
                        .ifPresent(worker -> begin(state, policy, worker, now));
            }
        } else if (task == null) {
            if (isVerificationDue(policy, now)) {
                assign(state, policy, BackupTask.Kind.VERIFY, 0);
            }
        } else if (task.isFailed()
                || !state.isRegistered(task.worker())
                || !isReachable.test(task.worker())) {
            if ((task.isFailed() && task.failures() == 0) || hasWaited(policy, task.failures())) {
                assign(state, policy, task.kind(), task.failures());
            }
        } else {
            waits.remove(policy.name());
        }
    }

    private static boolean yieldsToBackup(@Nullable BackupTask task) {
        return task == null
                || task.kind() == BackupTask.Kind.VERIFY
                || (task.kind() == BackupTask.Kind.PRUNE && task.isFailed());
    }

    private static boolean isVerificationDue(BackupPolicy policy, long now) {
        BackupStatus status = policy.status();
        long period = policy.settings().verifySeconds() * 1000;
        long age = now - Math.max(status.verification().doneMillis(), status.sinceMillis());
        return status.last().isPresent()
                && (status.verification().isOpen()
                        || (period > 0
                                && (age >= period
                                        || status.verification().doneMillis()
                                                > now + AHEAD_MILLIS)));
    }

    /** Whether the run still has its snapshots. */
    private static boolean isReadable(ControlState state, BackupRun run) {
        return run.layers().entrySet().stream()
                .allMatch(part -> {
                    VolumeRecord volume = state.volumes().get(part.getKey());
                    return volume != null
                            && volume.layers().snapshots().containsKey(part.getValue());
                });
    }

    private boolean hasWaited(BackupPolicy policy, int failures) {
        long now = control.env().nanos();
        Wait wait =
                waits.merge(
                        policy.name(),
                        new Wait(policy.revision(), now),
                        (old, fresh) -> old.revision == fresh.revision ? old : fresh);
        boolean isOver =
                now - wait.sinceNanos
                        >= RETRY_NANOS << Math.clamp(failures - 1, 0, RETRY_DOUBLINGS_MAX);
        if (isOver) {
            waits.remove(policy.name());
        }
        return isOver;
    }

    private void assign(
            ControlState state, BackupPolicy policy, BackupTask.Kind kind, int failures) {
        ProcessId worker = WorkerChoice.of(state, policy, isReachable).orElse(null);
        if (worker == null) {
            return;
        }
        long done = policy.status().task().map(BackupTask::doneBytes).orElse(0L);
        long total = policy.status().task().map(BackupTask::totalBytes).orElse(0L);
        var task = new BackupTask(policy.revision(), kind, worker, failures, false, done, total);
        BackupStatus.Verification former = policy.status().verification();
        var verification = kind == BackupTask.Kind.VERIFY ? former.opened() : former;
        set(policy, next -> next.task(Optional.of(task)).verification(verification));
    }

    private void begin(ControlState state, BackupPolicy policy, ProcessId worker, long now) {
        List<VolumeId> volumes = policy.availableVolumes(state);
        long run = policy.status().nextRun();
        long bytes = volumes.stream().mapToLong(id -> state.volume(id).bytes()).sum();
        var task =
                new BackupTask(
                        policy.revision(), BackupTask.Kind.BACKUP, worker, 0, false, 0, bytes);
        var running = new BackupRun(run, now, Collections.emptySortedMap(), "", 0, 0);
        var change =
                change(
                        policy,
                        next -> {
                            next.nextRun(run + 1);
                            next.dueMillis(now);
                            next.isRequested(false);
                            next.task(Optional.of(task));
                            next.running(Optional.of(running));
                        });
        String name = SNAPSHOT_PREFIX + Backup.id(policy.status().series(), run);
        Function<SortedMap<VolumeId, Long>, Command> command =
                epochs ->
                        new BackupCommand.BeginBackup(
                                change, SnapshotCommand.TakeSnapshots.at(epochs, name, now));
        SortedMap<VolumeId, Long> epochs = new TreeMap<>();
        volumes.forEach(id -> epochs.put(id, state.volume(id).accessEpoch()));
        // A barrier pauses the hosts' I/O, so it is not repeated for a command that would be
        // refused.
        if (trial(state, command.apply(epochs))
                instanceof Outcome.Rejected(_, var reason, var message)) {
            String error = "the snapshots cannot be taken: " + message;
            if (reason != Outcome.Reason.STALE && !error.equals(policy.status().error())) {
                long nextRun = reason == Outcome.Reason.EXISTS ? run + 1 : run;
                set(policy, next -> next.error(error).nextRun(nextRun));
            }
            return;
        }
        try {
            control.submittedPlain(done -> snapshots.change(volumes, command, Runnable::run, done));
        } catch (ControlException e) {
            LOG.warn(
                    "the snapshots of backup policy {} are not taken yet: {}",
                    policy.name(),
                    e.getMessage());
        }
    }

    private static Outcome trial(ControlState state, Command command) {
        return ControlStateMachine.apply(state, state.index() + 1, command).outcome();
    }

    private static BackupCommand.SetBackupStatus change(
            BackupPolicy policy, Consumer<BackupStatusBuilder> change) {
        return new BackupCommand.SetBackupStatus(
                policy.name(), policy.revision(), policy.status().with(change));
    }

    private void set(BackupPolicy policy, Consumer<BackupStatusBuilder> change) {
        control.submitPlain(change(policy, change));
    }

    /** A snapshot that is renamed, protected or mapped stays. */
    private void deleteSnapshots(ControlState state) {
        if (state.index() == sweptIndex) {
            return;
        }
        sweptIndex = state.index();
        for (VolumeRecord volume : state.volumes().values()) {
            for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
                String name = snapshot.labels().get(BackupPolicy.SNAPSHOT_LABEL);
                if (name == null || !SNAPSHOT_NAME.matcher(snapshot.name()).matches()) {
                    continue;
                }
                BackupPolicy policy = state.backups().policies().get(name);
                Command delete =
                        new SnapshotCommand.DeferSnapshotDeletion(volume.id(), snapshot.layer());
                if ((policy == null || !policy.needs(volume, snapshot.layer()))
                        && trial(state, delete) instanceof Outcome.Applied) {
                    Task.noteProgress();
                    try {
                        control.submitPlain(delete);
                    } catch (ControlException _) {
                        sweptIndex = -1;
                    }
                }
            }
        }
    }
}
