package io.ashlar.metadata.locks.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks every command by its effect on what is locked, so that a new command is covered too. */
public final class LockConstraints {
    private LockConstraints() {}

    public static void check(Step step, Command command, ControlState after) {
        if (isExempt(step.state(), command)) {
            return;
        }
        var change = new StateChange(step.state(), after);
        checkData(command, change);
        LockedPools.checkVoters(command, change);
        if (step.state().locks().settings().isClusterLocked()
                && Weakening.of(change).orElse(null) instanceof String weaker) {
            throw new Rejection(Reason.DELAYED, weaker + values(change));
        }
    }

    /** Whether no lock can stand against the command. */
    public static boolean isExempt(ControlState before, Command command) {
        boolean isUnlocked =
                !before.locks().isInForce() && before.locks().settings().trashSecondsMin() == 0;
        // These two commands end locks. The commands within them are checked on their own.
        return isUnlocked
                || command instanceof LockCommand.AdvanceLockClock
                || command instanceof LockCommand.VoteRelease;
    }

    /** Protects locked snapshots, their redundancy, and the trash. */
    public static void checkData(Command command, StateChange change) {
        ControlState after = change.after();
        String problem =
                change.volumes().stream()
                        .map(id -> problemOfVolume(change, id))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        if (problem == null) {
            problem = LockedPools.problem(command, change.before(), after);
        }
        long trashMin = after.locks().settings().trashSecondsMin();
        if (problem == null && after.settings().trash().toSeconds() < trashMin) {
            problem =
                    "the cluster lock keeps deleted volumes for "
                            + trashMin
                            + " s; lower that first with 'ashlar lock set --trash-min'";
        }
        if (problem != null) {
            throw new Rejection(Reason.LOCKED, problem);
        }
    }

    private static String values(StateChange change) {
        List<String> values =
                SettingChanges.of(change).values().stream().flatMap(List::stream).toList();
        return values.isEmpty() ? "" : " (" + String.join(", ", values) + ")";
    }

    private static @Nullable String problemOfVolume(StateChange change, VolumeId id) {
        ControlState before = change.before();
        VolumeRecord former = before.volumes().get(id);
        VolumeRecord now = change.after().volumes().get(id);
        if (former == null) {
            return null;
        }
        for (var lock : before.locks().of(id).entrySet()) {
            SnapshotRecord snapshot = former.layers().snapshots().get(lock.getKey());
            SnapshotRecord kept =
                    now == null || now.isTrashed()
                            ? null
                            : now.layers().snapshots().get(lock.getKey());
            if (snapshot != null && (kept == null || !kept.name().equals(snapshot.name()))) {
                return "snapshot %s of volume %s is locked until %s; wait until then"
                        .formatted(snapshot.name(), former.name(), lock.getValue().date());
            }
        }
        boolean isDestroyed = (now == null || now.isDeleted()) && !former.isDeleted();
        Deadline inTrash = before.locks().trash().get(id);
        if (isDestroyed && inTrash != null) {
            return "the cluster lock keeps volume %s in the trash until %s; wait until then"
                    .formatted(former.name(), inTrash.date());
        }
        return isDestroyed
                        && !former.isTrashed()
                        && before.locks().settings().trashSecondsMin() > 0
                        && hasOwnData(before, id)
                ? "the cluster lock keeps deleted volumes in the trash; delete volume "
                        + former.name()
                        + " without --now or --defer"
                : null;
    }

    /**
     * The view of a snapshot has none, and neither has a volume whose first import is unfinished.
     */
    private static boolean hasOwnData(ControlState state, VolumeId id) {
        ImportRecord running = state.imports().running().get(id);
        return !state.mappingBook().snapshotViews().containsKey(id)
                && (running == null || running.base() != 0);
    }

    /** Starts the minimum time of the volumes that a command has put into the trash. */
    public static ControlState recorded(StateChange change) {
        ControlState after = change.after();
        if (after.locks().settings().trashSecondsMin() == 0) {
            return after;
        }
        List<VolumeId> moved =
                change.volumes().stream()
                        .filter(id -> isInTrash(change.before(), id) != isInTrash(after, id))
                        .toList();
        return moved.isEmpty()
                ? after
                : after.withLocks(withTrashLocks(after.locks(), after, moved));
    }

    private static boolean isInTrash(ControlState state, VolumeId id) {
        VolumeRecord volume = state.volumes().get(id);
        return volume != null && volume.isInTrash();
    }

    /** Locks those of these volumes that are in the trash, and unlocks the others. */
    static LockBook withTrashLocks(
            LockBook book, ControlState state, Collection<VolumeId> volumes) {
        TreeMap<VolumeId, Deadline> trash = new TreeMap<>(book.trash());
        for (VolumeId id : volumes) {
            trash.compute(
                    id,
                    (_, _) ->
                            isInTrash(state, id)
                                    ? book.after(
                                            state.volume(id)
                                                    .traits()
                                                    .trashed()
                                                    .orElseThrow()
                                                    .millis(),
                                            book.settings().trashSecondsMin() * 1000)
                                    : null);
        }
        return book.withTrash(Collections.unmodifiableSortedMap(trash));
    }
}
