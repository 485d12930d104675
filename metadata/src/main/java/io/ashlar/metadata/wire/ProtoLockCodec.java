package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockBook.PendingChange;
import io.ashlar.metadata.locks.LockBook.ReleaseVote;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The commands and state of {@code control.proto} that concern locks. */
final class ProtoLockCodec {
    private ProtoLockCodec() {}

    static void write(Proto.Command.Builder message, LockCommand command) {
        switch (command) {
            case LockCommand.LockSnapshot c ->
                    message.getLockSnapshotBuilder()
                            .setVolume(c.volume().value())
                            .setLayer(c.layer())
                            .setMillis(c.millis())
                            .setUntilMillis(c.untilMillis());
            case LockCommand.TakeLocked c ->
                    message.setTakeLocked(withLock(c.snapshots(), c.seconds()));
            case LockCommand.RunSchedule c -> {
                var run =
                        message.getRunScheduleBuilder()
                                .setSchedule(c.schedule())
                                .setExpectedDoneMillis(c.expectedDoneMillis())
                                .setDueMillis(c.dueMillis())
                                .setMillis(c.millis());
                c.held()
                        .forEach((volume, epoch) ->
                                run.addHeldBuilder()
                                        .setVolume(volume.value())
                                        .setAccessEpoch(epoch));
            }
            case LockCommand.SetLock c -> message.setSetLock(toMessage(c.settings()));
            case LockCommand.DelayChange c ->
                    message.setDelayChange(
                            toMessage(
                                    new PendingChange(
                                            0, c.change(), "", new Deadline(c.millis(), 0))));
            case LockCommand.CancelChange c -> message.setCancelChange(c.id());
            case LockCommand.VoteRelease c ->
                    message.setVoteRelease(
                            toMessage(
                                    new ReleaseVote(
                                            c.node(), c.volume(), new Deadline(c.millis(), 0))));
            case LockCommand.AdvanceLockClock c ->
                    message.getAdvanceLockClockBuilder()
                            .setExpectedMillis(c.expectedMillis())
                            .setElapsedMillis(c.elapsedMillis());
        }
    }

    static Proto.WithLock toMessage(SnapshotCommand.SetSchedule command) {
        return withLock(
                new SnapshotCommand.SetSchedule(command.schedule().locking(0)),
                command.schedule().lockSeconds());
    }

    private static Proto.WithLock withLock(Command change, long seconds) {
        return Proto.WithLock.newBuilder()
                .setChange(NestedCommands.write(change))
                .setSeconds(seconds)
                .build();
    }

    static Command read(Proto.Command message) {
        return switch (message.getKindCase()) {
            case LOCK_SNAPSHOT -> {
                Proto.LockSnapshot lock = message.getLockSnapshot();
                yield new LockCommand.LockSnapshot(
                        new VolumeId(lock.getVolume()),
                        lock.getLayer(),
                        lock.getMillis(),
                        lock.getUntilMillis());
            }
            case TAKE_LOCKED ->
                    new LockCommand.TakeLocked(
                            NestedCommands.read(
                                    message.getTakeLocked().getChange(),
                                    SnapshotCommand.TakeSnapshots.class),
                            message.getTakeLocked().getSeconds());
            case SET_LOCKING_SCHEDULE -> {
                Proto.WithLock lock = message.getSetLockingSchedule();
                yield new SnapshotCommand.SetSchedule(
                        NestedCommands.read(lock.getChange(), SnapshotCommand.SetSchedule.class)
                                .schedule()
                                .locking(lock.getSeconds()));
            }
            case RUN_SCHEDULE -> {
                Proto.RunSchedule run = message.getRunSchedule();
                SortedMap<VolumeId, Long> held = new TreeMap<>();
                run.getHeldList()
                        .forEach(each ->
                                held.put(new VolumeId(each.getVolume()), each.getAccessEpoch()));
                yield new LockCommand.RunSchedule(
                        run.getSchedule(),
                        run.getExpectedDoneMillis(),
                        run.getDueMillis(),
                        run.getMillis(),
                        held);
            }
            case SET_LOCK -> new LockCommand.SetLock(read(message.getSetLock()));
            case DELAY_CHANGE -> {
                PendingChange change = read(message.getDelayChange());
                yield new LockCommand.DelayChange(change.change(), change.due().wallMillis());
            }
            case CANCEL_CHANGE -> new LockCommand.CancelChange(message.getCancelChange());
            case VOTE_RELEASE -> {
                ReleaseVote vote = read(message.getVoteRelease());
                yield new LockCommand.VoteRelease(
                        vote.node(), vote.volume(), vote.end().wallMillis());
            }
            case ADVANCE_LOCK_CLOCK ->
                    new LockCommand.AdvanceLockClock(
                            message.getAdvanceLockClock().getExpectedMillis(),
                            message.getAdvanceLockClock().getElapsedMillis());
            default ->
                    throw new IllegalArgumentException(
                            message.getKindCase() + " is no command about locks");
        };
    }

    static void write(Proto.State.Builder message, ControlState state) {
        state.schedules().values().stream()
                .filter(schedule -> schedule.lockSeconds() != 0)
                .forEach(schedule ->
                        message.addScheduleLocksBuilder()
                                .setSchedule(schedule.name())
                                .setSeconds(schedule.lockSeconds()));
        LockBook book = state.locks();
        if (book.equals(LockBook.EMPTY)) {
            return;
        }
        Proto.LockBook.Builder locks =
                message.getLocksBuilder()
                        .setClockMillis(book.clockMillis())
                        .setSettings(toMessage(book.settings()));
        book.snapshots()
                .forEach((volume, layers) ->
                        layers.forEach((layer, deadline) ->
                                locks.addSnapshotsBuilder()
                                        .setVolume(volume.value())
                                        .setLayer(layer)
                                        .setDeadline(toMessage(deadline))));
        book.trash()
                .forEach((volume, deadline) ->
                        locks.addTrashBuilder()
                                .setVolume(volume.value())
                                .setDeadline(toMessage(deadline)));
        book.pending().forEach(change -> locks.addPending(toMessage(change)));
        book.votes().forEach(vote -> locks.addVotes(toMessage(vote)));
    }

    static ControlState read(Proto.State message, ControlState state) {
        for (Proto.ScheduleLock each : message.getScheduleLocksList()) {
            SnapshotSchedule schedule = state.schedules().get(each.getSchedule());
            if (schedule == null) {
                throw new WireFormatException("a lock of a schedule that does not exist");
            }
            state =
                    state.withSchedules(
                            SortedMaps.with(
                                    state.schedules(),
                                    schedule.name(),
                                    schedule.locking(each.getSeconds())));
        }
        if (!message.hasLocks()) {
            return state;
        }
        Proto.LockBook locks = message.getLocks();
        TreeMap<VolumeId, SortedMap<Long, Deadline>> snapshots = new TreeMap<>();
        locks.getSnapshotsList()
                .forEach(each ->
                        snapshots
                                .computeIfAbsent(
                                        new VolumeId(each.getVolume()), _ -> new TreeMap<>())
                                .put(each.getLayer(), read(each.getDeadline())));
        snapshots.replaceAll((_, layers) -> Collections.unmodifiableSortedMap(layers));
        TreeMap<VolumeId, Deadline> trash = new TreeMap<>();
        locks.getTrashList()
                .forEach(each ->
                        trash.put(new VolumeId(each.getVolume()), read(each.getDeadline())));
        return state.withLocks(
                new LockBook(
                        locks.getClockMillis(),
                        read(locks.getSettings()),
                        Collections.unmodifiableSortedMap(snapshots),
                        Collections.unmodifiableSortedMap(trash),
                        locks.getPendingList().stream().map(ProtoLockCodec::read).toList(),
                        locks.getVotesList().stream().map(ProtoLockCodec::read).toList()));
    }

    private static Proto.Deadline toMessage(Deadline deadline) {
        return Proto.Deadline.newBuilder()
                .setWallMillis(deadline.wallMillis())
                .setClockMillis(deadline.clockMillis())
                .build();
    }

    private static Deadline read(Proto.Deadline message) {
        return new Deadline(message.getWallMillis(), message.getClockMillis());
    }

    private static Proto.LockSettings toMessage(LockSettings settings) {
        return Proto.LockSettings.newBuilder()
                .setLockSecondsMax(settings.lockSecondsMax())
                .setDelaySeconds(settings.delaySeconds())
                .setTrashSecondsMin(settings.trashSecondsMin())
                .build();
    }

    private static LockSettings read(Proto.LockSettings message) {
        return new LockSettings(
                message.getLockSecondsMax(),
                message.getDelaySeconds(),
                message.getTrashSecondsMin());
    }

    private static Proto.PendingChange toMessage(PendingChange change) {
        return Proto.PendingChange.newBuilder()
                .setId(change.id())
                .setChange(NestedCommands.write(change.change()))
                .setDescription(change.description())
                .setDue(toMessage(change.due()))
                .build();
    }

    private static PendingChange read(Proto.PendingChange message) {
        return new PendingChange(
                message.getId(),
                NestedCommands.read(message.getChange()),
                message.getDescription(),
                read(message.getDue()));
    }

    private static Proto.ReleaseVote toMessage(ReleaseVote vote) {
        return Proto.ReleaseVote.newBuilder()
                .setNode(vote.node().value())
                .setVolume(vote.volume().map(VolumeId::value).orElse(0L))
                .setEnd(toMessage(vote.end()))
                .build();
    }

    private static ReleaseVote read(Proto.ReleaseVote message) {
        return new ReleaseVote(
                new NodeId(message.getNode()),
                Optional.of(message.getVolume()).filter(id -> id != 0).map(VolumeId::new),
                read(message.getEnd()));
    }
}
