package io.ashlar.metadata.locks.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the schedules that lock their snapshots, and keeps room for them. */
public final class LockingSchedules {
    /** The most snapshot slots of a volume that are reserved under the cluster lock. */
    private static final int VOLUME_RESERVE_MAX = Limits.SNAPSHOTS_PER_VOLUME_MAX / 4;

    private static final long MINUTE_MILLIS = 60_000;

    private LockingSchedules() {}

    /** The volumes of which a run takes a snapshot. Health conditions report the others. */
    public static List<VolumeId> available(ControlState state, SnapshotSchedule schedule) {
        return schedule.members(state).stream()
                .filter(volume -> !state.isIncomplete(volume.id()) && !isFull(state, volume))
                .map(VolumeRecord::id)
                .toList();
    }

    /** A mirror's copy needs a few snapshot slots for its points. */
    public static boolean isFull(ControlState state, VolumeRecord volume) {
        int reserve = state.mirrors().isStandby(volume.id()) ? MirrorLimits.POINT_RESERVE : 0;
        return volume.layers().snapshots().size() + reserve >= Limits.SNAPSHOTS_PER_VOLUME_MAX;
    }

    static Result run(Step step, LockCommand.RunSchedule command) {
        ControlState before = step.state();
        SnapshotSchedule schedule = before.schedules().get(command.schedule());
        if (schedule == null
                || schedule.doneMillis() != command.expectedDoneMillis()
                || !List.copyOf(command.held().keySet()).equals(available(before, schedule))) {
            throw Rejection.inUse(
                    "schedule "
                            + Names.quoted(command.schedule())
                            + " has run or changed meanwhile; try again");
        }
        List<VolumeRecord> volumes = schedule.members(before);
        String name = freeName(schedule, command.dueMillis(), volumes);
        ControlState state = before;
        if (!command.held().isEmpty()) {
            var take = SnapshotCommand.TakeSnapshots.at(command.held(), name, command.millis());
            state = step.nested(take).state();
        }
        LockBook book = state.locks();
        long seconds = lockSeconds(state, schedule);
        for (VolumeRecord volume : volumes) {
            long layer =
                    command.held().containsKey(volume.id())
                            ? volume.layer()
                            : lastComplete(before, volume);
            if (layer != 0 && seconds > 0) {
                state = withPointNamed(state, volume.id(), layer, name);
                book =
                        book.extended(
                                volume.id(), layer, book.after(command.millis(), seconds * 1000));
            }
        }
        return step.applied(
                state.withLocks(book)
                        .withSchedules(
                                SortedMaps.with(
                                        state.schedules(),
                                        schedule.name(),
                                        schedule.withDoneMillis(command.dueMillis()))));
    }

    /**
     * How many snapshots a schedule deletes at its next run, besides those that the run displaces.
     */
    public static int prunable(ControlState state, SnapshotSchedule schedule) {
        int count = 0;
        for (VolumeRecord volume : schedule.members(state)) {
            for (SnapshotRecord snapshot : schedule.surplus(volume)) {
                if (!snapshot.isProtected()
                        && !state.locks().isLocked(volume.id(), snapshot.layer())) {
                    count++;
                }
            }
        }
        return count;
    }

    /** For how long a schedule locks, within the cluster's maximum and its project's quota. */
    public static long lockSeconds(ControlState state, SnapshotSchedule schedule) {
        Projects.Project project = state.projects().all().get(Projects.projectOf(schedule.name()));
        long seconds = Math.min(schedule.lockSeconds(), state.locks().settings().lockSecondsMax());
        return project == null ? seconds : Math.min(seconds, project.quotas().lockSeconds());
    }

    /** The name for the due time, or for the first later minute whose name no volume uses. */
    private static String freeName(
            SnapshotSchedule schedule, long dueMillis, List<VolumeRecord> volumes) {
        Set<String> used = new HashSet<>();
        volumes.forEach(volume ->
                volume.layers()
                        .snapshots()
                        .values()
                        .forEach(snapshot -> used.add(snapshot.name())));
        long millis = dueMillis;
        while (used.contains(schedule.snapshotName(millis))) {
            millis += MINUTE_MILLIS;
        }
        return schedule.snapshotName(millis);
    }

    /**
     * For a volume that cannot take a snapshot, the layer of the one that has its last complete
     * contents: the newest point of a mirror's copy, or the base of an import. 0 if there is none.
     */
    private static long lastComplete(ControlState state, VolumeRecord volume) {
        Mirror mirror = state.mirrors().byVolume().get(volume.id());
        if (mirror != null && state.mirrors().isStandby(volume.id())) {
            return isFull(state, volume)
                    ? 0
                    : mirror.newest()
                            .map(point -> point.snapshotOf(volume))
                            .map(SnapshotRecord::layer)
                            .orElse(0L);
        }
        ImportRecord running = state.imports().running().get(volume.id());
        return running == null || state.backups().bases().containsKey(volume.id())
                ? 0
                : running.base();
    }

    /**
     * A mirror leaves a point's snapshot that has another name, and the schedule then prunes it.
     */
    private static ControlState withPointNamed(
            ControlState state, VolumeId id, long layer, String name) {
        VolumeRecord volume = state.volume(id);
        return state.mirrors().isStandby(id)
                        && volume.layers().snapshots().get(layer) instanceof SnapshotRecord snapshot
                        && snapshot.name().startsWith(MirrorPoint.PREFIX)
                ? state.withVolume(
                        volume.withLayers(
                                volume.layers()
                                        .changed(snapshot.with(name, snapshot.isProtected()))))
                : state;
    }

    /** Refuses other snapshots that would take the slots that locking schedules need. */
    public static void check(Command command, StateChange change) {
        ControlState before = change.before();
        long all = change.after().volumeTable().total(Sum.SNAPSHOTS);
        if (!before.locks().settings().isClusterLocked()
                || all <= before.volumeTable().total(Sum.SNAPSHOTS)
                || command instanceof LockCommand.RunSchedule
                || command instanceof BackupCommand.BeginBackup
                || command instanceof MirrorCommand.ChangeMirror) {
            return;
        }
        for (VolumeRecord volume : change.presentVolumes()) {
            int count = volume.layers().snapshots().size();
            if (count + VOLUME_RESERVE_MAX > Limits.SNAPSHOTS_PER_VOLUME_MAX
                    && count + needed(before).getOrDefault(volume.id(), 0L)
                            > Limits.SNAPSHOTS_PER_VOLUME_MAX) {
                throw noRoom("volume " + volume.name());
            }
        }
        if (all + Limits.LOCKING_SCHEDULES_RESERVE > Limits.SNAPSHOTS_MAX
                && !needed(before).isEmpty()) {
            throw noRoom("the cluster");
        }
    }

    private static Rejection noRoom(String owner) {
        return new Rejection(
                Reason.LOCKED,
                "the cluster lock keeps the last snapshots that "
                        + owner
                        + " may have for locking schedules; delete some");
    }

    /** A volume whose locking schedules a change could stop, by letting them fill it. */
    static Optional<String> crowding(StateChange change) {
        if (change.schedules().stream().noneMatch(name -> mayNeedMore(change, name))) {
            return Optional.empty();
        }
        Map<VolumeId, Long> former = needed(change.before());
        return needed(change.after()).entrySet().stream()
                .filter(each ->
                        each.getValue() > former.getOrDefault(each.getKey(), Long.MAX_VALUE))
                .filter(each ->
                        change.after().volumes().get(each.getKey()) instanceof VolumeRecord volume
                                && volume.layers().snapshots().size() + each.getValue()
                                        > Limits.SNAPSHOTS_PER_VOLUME_MAX)
                .findFirst()
                .map(each ->
                        "a change that may leave no room for the locked snapshots of "
                                + change.after().nameOf(each.getKey()));
    }

    private static boolean mayNeedMore(StateChange change, String schedule) {
        SnapshotSchedule former = change.before().schedules().get(schedule);
        SnapshotSchedule now = change.after().schedules().get(schedule);
        return now != null
                && !now.withDoneMillis(0).equals(former == null ? null : former.withDoneMillis(0));
    }

    /** How many snapshots of each volume its locking schedules have at most. */
    private static SortedMap<VolumeId, Long> needed(ControlState state) {
        SortedMap<VolumeId, Long> needed = new TreeMap<>();
        for (SnapshotSchedule schedule : state.schedules().values()) {
            if (schedule.lockSeconds() > 0) {
                schedule.volumes()
                        .forEach(id -> needed.merge(id, schedule.snapshotsNeeded(), Long::sum));
            }
        }
        return needed;
    }
}
