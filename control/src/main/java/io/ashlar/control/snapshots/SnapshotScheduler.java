package io.ashlar.control.snapshots;

import io.ashlar.common.VolumeId;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.rules.LockingSchedules;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes scheduled snapshots and prunes those beyond the retention count. It acts on the Raft
 * leader. A snapshot's name contains its due time, so a new leader sees what its predecessor did.
 * After a period without a leader, only the latest missed snapshot is taken. A clock that was ahead
 * does not block schedules after it is corrected.
 */
public final class SnapshotScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Retry delay after a failure. */
    private static final long RETRY_MILLIS = 10_000;

    /**
     * Exceeds any normal clock skew; a last run further in the future was recorded by a wrong
     * clock.
     */
    private static final long AHEAD_MILLIS = 5 * 60_000;

    private static final long MINUTE_MILLIS = 60_000;

    private final MetadataClient metadata;
    private final VolumeSnapshots snapshots;
    private final LongSupplier wallMillis;

    /** The retry time of each failed schedule. */
    private final Map<String, Long> failed = new HashMap<>();

    public SnapshotScheduler(
            MetadataClient metadata, VolumeSnapshots snapshots, LongSupplier wallMillis) {
        this.metadata = metadata;
        this.snapshots = snapshots;
        this.wallMillis = wallMillis;
    }

    public Task task() {
        return Task.every("snapshot schedules", POLL_INTERVAL, this::runDue)
                .onLeader(metadata::isLeader);
    }

    /** Runs the schedules that are due. */
    void runDue() throws InterruptedException {
        if (metadata.state().recovery().isOpen()) {
            return; // a schedule that was deleted since would prune snapshots
        }
        for (SnapshotSchedule schedule : metadata.state().schedules().values()) {
            long now = wallMillis.getAsLong();
            long due = schedule.due(now);
            boolean isAhead = schedule.doneMillis() > now + AHEAD_MILLIS;
            if ((due > schedule.doneMillis() || isAhead) && !isWaiting(schedule.name(), now)) {
                failed.remove(schedule.name());
                if (isAhead) {
                    LOG.warn(
                            "schedule {} last ran at {}, which is in the future because a clock was ahead; continuing from now",
                            schedule.name(),
                            Instant.ofEpochMilli(schedule.doneMillis()));
                }
                if (!run(schedule, due, now)) {
                    failed.put(schedule.name(), now + RETRY_MILLIS);
                }
                prune(schedule); // also after a failure: the cluster may be at its limit
            }
        }
    }

    private boolean isWaiting(String schedule, long now) {
        Long until = failed.get(schedule);
        return until != null && now < until && until - now <= RETRY_MILLIS;
    }

    /** Returns whether the due time is done. */
    private boolean run(SnapshotSchedule schedule, long due, long now) throws InterruptedException {
        if (schedule.lockSeconds() > 0) {
            return runLocking(schedule, due, now);
        }
        boolean isTaken = take(schedule, due, now);
        if (isTaken) {
            await(done -> submit(new SnapshotCommand.NoteSchedule(schedule.name(), due), done));
        }
        return isTaken;
    }

    /** Does not rely on names, which anyone can take. */
    private boolean runLocking(SnapshotSchedule schedule, long due, long now)
            throws InterruptedException {
        List<VolumeId> volumes = LockingSchedules.available(metadata.state(), schedule);
        Function<SortedMap<VolumeId, Long>, Command> run =
                held ->
                        new LockCommand.RunSchedule(
                                schedule.name(), schedule.doneMillis(), due, now, held);
        Outcome outcome =
                volumes.isEmpty()
                        ? await(done -> submit(run.apply(new TreeMap<>()), done))
                        : await(done -> snapshots.change(volumes, run, Runnable::run, done));
        boolean isDone = outcome instanceof Outcome.Applied;
        if (!isDone) {
            LOG.warn("schedule {} has not run yet: {}", schedule.name(), outcome);
        }
        return isDone;
    }

    /** Takes the snapshots for one due time; returns whether that time is done. */
    private boolean take(SnapshotSchedule schedule, long due, long now)
            throws InterruptedException {
        ControlState state = metadata.state();
        List<VolumeRecord> all = schedule.members(state);
        String name = name(schedule, due, all);
        List<VolumeId> volumes =
                all.stream()
                        .filter(volume -> canTake(state, volume, name))
                        .map(VolumeRecord::id)
                        .toList();
        if (volumes.isEmpty()) {
            return true;
        }
        Outcome outcome =
                await(done ->
                        snapshots.change(
                                volumes,
                                held ->
                                        locked(
                                                SnapshotCommand.TakeSnapshots.at(held, name, now),
                                                schedule),
                                Runnable::run,
                                done));
        boolean isTaken = outcome instanceof Outcome.Applied;
        if (!isTaken) {
            LOG.warn("snapshots {} of {} are not taken yet: {}", name, volumes, outcome);
        }
        return isTaken;
    }

    /**
     * One volume that would be refused must not stop the others. Health conditions report those
     * that are skipped.
     */
    private static boolean canTake(ControlState state, VolumeRecord volume, String name) {
        return volume.layers().snapshotNamed(name).isEmpty()
                && volume.layers().snapshots().size() < Limits.SNAPSHOTS_PER_VOLUME_MAX
                && !state.isIncomplete(volume.id());
    }

    /** Uses the next minute's name if a clock that was ahead has already used this one. */
    private static String name(SnapshotSchedule schedule, long due, List<VolumeRecord> volumes) {
        String name = schedule.snapshotName(due);
        for (VolumeRecord volume : volumes) {
            List<String> taken = schedule.taken(volume).stream().map(SnapshotRecord::name).toList();
            if (taken.contains(name) && !taken.getLast().equals(name)) {
                return schedule.snapshotName(due + MINUTE_MILLIS);
            }
        }
        return name;
    }

    /**
     * Skips protected and locked snapshots. One with a clone is rejected, and retried on the next
     * run.
     */
    private void prune(SnapshotSchedule schedule) throws InterruptedException {
        for (VolumeId id : schedule.volumes()) {
            VolumeRecord volume = metadata.state().volumes().get(id);
            if (volume == null) {
                continue;
            }
            for (SnapshotRecord snapshot : schedule.surplus(volume)) {
                if (snapshot.isProtected()
                        || metadata.state().locks().isLocked(id, snapshot.layer())) {
                    continue;
                }
                Command delete = new SnapshotCommand.DeleteSnapshot(id, snapshot.layer());
                if (await(done -> submit(delete, done)) instanceof Outcome.Applied) {
                    LOG.info(
                            "snapshot {}@{} is deleted: schedule {} keeps {} newer ones",
                            volume.name(),
                            snapshot.name(),
                            schedule.name(),
                            schedule.keep());
                }
            }
        }
    }

    private void submit(Command command, Consumer<Outcome> done) {
        metadata.submit(command, Runnable::run, done);
    }

    /** Needs no timeout: every request has its own. */
    private static Outcome await(Consumer<Consumer<Outcome>> request) throws InterruptedException {
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        Task.noteProgress();
        request.accept(answer::complete);
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Command locked(SnapshotCommand.TakeSnapshots take, SnapshotSchedule schedule) {
        return schedule.lockSeconds() == 0
                ? take
                : new LockCommand.TakeLocked(take, schedule.lockSeconds());
    }
}
