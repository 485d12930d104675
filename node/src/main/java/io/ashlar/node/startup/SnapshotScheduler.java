package io.ashlar.node.startup;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.SnapshotRecord;
import io.ashlar.metadata.state.SnapshotSchedule;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the snapshots that schedules ask for, and deletes those that are more than they keep, on
 * the node whose engine leads. A snapshot has its point in time in its name, so that the next
 * leader sees what the last one did. After a time without a leader only the newest point is made up
 * for. A clock that was ahead does not stop schedules when it is right again. Has a thread of its
 * own.
 */
final class SnapshotScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** How long it waits after a failure. */
    private static final long PATIENCE_MILLIS = 10_000;

    /** Clocks of nodes differ by less; what is dealt with and lies farther ahead is wrong. */
    private static final long AHEAD_MILLIS = 5 * 60_000;

    private static final long MINUTE_MILLIS = 60_000;

    private final MetadataClient metadata;
    private final VolumeSnapshots snapshots;
    private final LongSupplier wallMillis;
    private final Thread thread = Thread.ofVirtual().name("schedules").unstarted(this::run);

    /** When schedules that failed are tried again. */
    private final Map<String, Long> failed = new HashMap<>();

    SnapshotScheduler(MetadataClient metadata, VolumeSnapshots snapshots, LongSupplier wallMillis) {
        this.metadata = metadata;
        this.snapshots = snapshots;
        this.wallMillis = wallMillis;
    }

    SnapshotScheduler start() {
        thread.start();
        return this;
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(LOOK);
                if (metadata.isLeader()) {
                    look();
                }
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    /** Does what is due now. */
    void look() throws InterruptedException {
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
                            "schedule {} took snapshots up to {}, which is yet to come, by a clock"
                                    + " that was ahead; it goes on from now",
                            schedule.name(),
                            Instant.ofEpochMilli(schedule.doneMillis()));
                }
                if (take(schedule, due, now)) {
                    await(done -> submit(new Command.NoteSchedule(schedule.name(), due), done));
                } else {
                    failed.put(schedule.name(), now + PATIENCE_MILLIS);
                }
                prune(schedule); // also after a failure: the cluster may be at its limit
            }
        }
    }

    private boolean isWaiting(String schedule, long now) {
        Long until = failed.get(schedule);
        return until != null && now < until && until - now <= PATIENCE_MILLIS;
    }

    /** Whether that point in time is dealt with. */
    private boolean take(SnapshotSchedule schedule, long due, long now)
            throws InterruptedException {
        ControlState state = metadata.state();
        List<VolumeRecord> all =
                schedule.volumes().stream()
                        .map(state.volumes()::get)
                        .filter(volume -> volume != null && !volume.isTrashed())
                        .toList();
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
                                held -> Command.TakeSnapshots.at(held, name, now),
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
                && !state.imports().running().containsKey(volume.id());
    }

    /** Another minute's if a clock that was ahead has used this one's: that was another time. */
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

    /** What is protected, or shown by a clone, is refused, and asked for again next time. */
    private void prune(SnapshotSchedule schedule) throws InterruptedException {
        for (VolumeId id : schedule.volumes()) {
            VolumeRecord volume = metadata.state().volumes().get(id);
            if (volume == null) {
                continue;
            }
            for (SnapshotRecord snapshot : schedule.surplus(volume)) {
                if (snapshot.isProtected()) {
                    continue;
                }
                Command delete = new Command.DeleteSnapshot(id, snapshot.layer());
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

    /** Each of them answers within a time of its own. */
    private static Outcome await(Consumer<Consumer<Outcome>> request) throws InterruptedException {
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        request.accept(answer::complete);
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
