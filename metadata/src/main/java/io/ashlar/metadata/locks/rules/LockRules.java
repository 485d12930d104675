package io.ashlar.metadata.locks.rules;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.locks.Deadline;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockBook.ReleaseVote;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.LayerChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules for each {@link LockCommand}. */
public final class LockRules {
    public static final long VOTE_MILLIS = 3_600_000;
    private static final int VOTES_PER_NODE_MAX = 256;

    private LockRules() {}

    public static Result apply(Step step, LockCommand command) {
        return switch (command) {
            case LockCommand.LockSnapshot c -> lock(step, c);
            case LockCommand.TakeLocked c -> takeLocked(step, c);
            case LockCommand.RunSchedule c -> LockingSchedules.run(step, c);
            case LockCommand.SetLock c -> set(step, c.settings());
            case LockCommand.DelayChange c -> DelayedChanges.delay(step, c);
            case LockCommand.CancelChange c -> DelayedChanges.cancel(step, c.id());
            case LockCommand.VoteRelease c -> vote(step, c);
            case LockCommand.AdvanceLockClock c ->
                    step.applied(DelayedChanges.withDue(advanced(step, c)));
        };
    }

    private static Result lock(Step step, LockCommand.LockSnapshot command) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume());
        SnapshotRecord snapshot = LayerChecks.snapshot(volume, command.layer());
        String subject = "snapshot " + snapshot.name() + " of volume " + volume.name();
        String obstacle = obstacle(state, volume, snapshot);
        if (obstacle != null) {
            throw Rejection.invalid(subject + obstacle);
        }
        LockBook book = state.locks();
        long millis = command.untilMillis() - command.millis();
        if (command.millis() < 0
                || command.untilMillis() <= command.millis()
                || millis / 1000 > book.settings().lockSecondsMax()) {
            throw Rejection.invalid(
                    "a lock ends in the future, and within "
                            + maximum(book)
                            + "; choose another date, or ask an administrator to raise 'ashlar lock set --max'");
        }
        Deadline former = book.of(volume.id()).get(snapshot.layer());
        if (former != null && command.untilMillis() < former.wallMillis()) {
            throw new Rejection(
                    Reason.LOCKED,
                    subject
                            + " is locked until "
                            + former.date()
                            + "; a lock can only be extended");
        }
        return step.applied(
                state.withLocks(
                        book.extended(
                                volume.id(),
                                snapshot.layer(),
                                book.after(command.millis(), millis))));
    }

    private static String maximum(LockBook book) {
        Duration max = Duration.ofSeconds(book.settings().lockSecondsMax());
        return max.toDays() > 0 ? max.toDays() + " days" : max.toSeconds() + " s";
    }

    private static @Nullable String obstacle(
            ControlState state, VolumeRecord volume, SnapshotRecord snapshot) {
        if (volume.isTrashed()) {
            return " is deleted with its volume; restore that, or lock a snapshot of a clone";
        }
        if (state.backups().bases().containsKey(volume.id())) {
            return " depends on data outside the cluster; wait until the volume is filled";
        }
        Mirror mirror = state.mirrors().byVolume().get(volume.id());
        boolean isOfMirror =
                mirror != null
                        && !mirror.extras().isShared(volume.id(), snapshot.layer())
                        && mirror.points().stream()
                                .anyMatch(point ->
                                        Objects.equals(
                                                point.layers().get(volume.id()), snapshot.layer()));
        return isOfMirror
                        || snapshot.labels().containsKey(BackupPolicy.SNAPSHOT_LABEL)
                        || PoolMoves.needs(state, volume.id(), snapshot.layer())
                ? " is in use by a mirror, a backup or a move; take a snapshot of your own, or wait"
                : null;
    }

    private static Result takeLocked(Step step, LockCommand.TakeLocked command) {
        Result taken = step.nested(command.snapshots());
        LockBook book = taken.state().locks();
        long seconds = Math.min(command.seconds(), book.settings().lockSecondsMax());
        if (seconds <= 0) {
            return taken;
        }
        Deadline deadline = book.after(command.snapshots().millis(), seconds * 1000);
        for (SnapshotCommand.TakeSnapshots.Part part : command.snapshots().volumes()) {
            VolumeRecord volume = step.state().volume(part.volume());
            if (!volume.isTrashed()) {
                book =
                        book.with(
                                volume.id(),
                                SortedMaps.with(book.of(volume.id()), volume.layer(), deadline));
            }
        }
        return step.applied(taken.state().withLocks(book));
    }

    private static Result set(Step step, LockSettings wanted) {
        Rejection.requireValid("", wanted.problem());
        ControlState state = step.state();
        LockBook book = state.locks().withSettings(wanted);
        if (wanted.trashSecondsMin() == 0) {
            book = book.withTrash(Collections.emptySortedMap());
        } else if (state.locks().settings().trashSecondsMin() == 0) {
            book = LockConstraints.withTrashLocks(book, state, state.volumes().keySet());
        }
        Duration least = Duration.ofSeconds(wanted.trashSecondsMin());
        return step.applied(
                state.withLocks(book)
                        .withSettings(
                                state.settings().trash().compareTo(least) < 0
                                        ? state.settings().withTrash(least)
                                        : state.settings()));
    }

    private static Result vote(Step step, LockCommand.VoteRelease command) {
        ControlState state = step.state();
        List<NodeId> servers = state.servers().stream().map(NodeRecord::id).toList();
        Collection<NodeId> voters = state.nodes().keySet();
        if (!voters.contains(command.node())) {
            throw Rejection.invalid(
                    command.node() + " is no server of this cluster; run this on one");
        }
        LockBook book = state.locks();
        List<ReleaseVote> votes = new ArrayList<>(book.votes());

        Predicate<ReleaseVote> isOnThis = vote -> vote.volume().equals(command.volume());
        votes.removeIf(vote ->
                (vote.node().equals(command.node()) && isOnThis.test(vote))
                        || !voters.contains(vote.node()));
        if (votes.stream().filter(vote -> vote.node().equals(command.node())).count()
                >= VOTES_PER_NODE_MAX) {
            throw Rejection.invalid(
                    command.node() + " has too many open votes; vote on the other servers first");
        }
        votes.add(
                new ReleaseVote(
                        command.node(),
                        command.volume(),
                        book.after(command.millis(), VOTE_MILLIS)));
        List<NodeId> agreeing =
                votes.stream()
                        .filter(vote -> vote.volume().equals(command.volume()))
                        .map(ReleaseVote::node)
                        .toList();
        // A witness breaks a tie, so that one of two servers or sites is enough.
        boolean breaksTie = servers.size() % 2 == 0 && agreeing.stream().anyMatch(state::isWitness);
        long missing =
                servers.size() / 2
                        + (breaksTie ? 0 : 1)
                        - agreeing.stream().filter(servers::contains).count();
        if (missing > 0) {
            return step.applied(state.withLocks(book.withVotes(votes)), missing);
        }
        votes.removeIf(isOnThis);
        return step.applied(state.withLocks(released(book.withVotes(votes), command)));
    }

    /** Ends the locks that a vote is about. */
    public static LockBook released(LockBook book, LockCommand.VoteRelease command) {
        return command.volume()
                .map(volume ->
                        book.with(volume, Collections.emptySortedMap())
                                .withTrash(SortedMaps.without(book.trash(), volume)))
                .orElse(
                        LockBook.EMPTY
                                .withClockMillis(book.clockMillis())
                                .withSettings(book.settings().withoutClusterLock()));
    }

    /**
     * A step on the state with the later clock, and without the locks and votes that have ended.
     */
    public static Step advanced(Step step, LockCommand.AdvanceLockClock command) {
        LockBook former = step.state().locks();
        if (command.expectedMillis() != former.clockMillis()) {
            throw Rejection.stale("the clock of the locks has advanced meanwhile; measure again");
        }
        LockBook book =
                former.withClockMillis(
                        former.clockMillis()
                                + Math.clamp(command.elapsedMillis(), 0, LockBook.STEP_MILLIS_MAX));
        LockBook left =
                book.withTrash(remaining(book, book.trash()))
                        .withVotes(
                                book.votes().stream()
                                        .filter(vote -> !book.hasPassed(vote.end()))
                                        .toList());
        for (var volume : book.snapshots().entrySet()) {
            if (volume.getValue().values().stream().anyMatch(book::hasPassed)) {
                left = left.with(volume.getKey(), remaining(book, volume.getValue()));
            }
        }
        return step.on(step.state().withLocks(left));
    }

    private static <K> SortedMap<K, Deadline> remaining(
            LockBook book, SortedMap<K, Deadline> deadlines) {
        TreeMap<K, Deadline> left = new TreeMap<>(deadlines);
        left.values().removeIf(book::hasPassed);
        return Collections.unmodifiableSortedMap(left);
    }
}
