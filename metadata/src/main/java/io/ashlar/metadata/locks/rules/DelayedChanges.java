package io.ashlar.metadata.locks.rules;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockBook.PendingChange;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.locks.LockSettings;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Queues, cancels, drops and applies the changes that the cluster lock delays. */
public final class DelayedChanges {
    private static final int PENDING_MAX = 256;

    /** Each project may queue this many, so that none blocks the others. */
    private static final int PENDING_PER_PROJECT_MAX = 8;

    private DelayedChanges() {}

    /** Another change of the same object replaces the first, and waits for the whole delay. */
    static Result delay(Step step, LockCommand.DelayChange command) {
        Set<String> objects = objectsOf(step, command.change()).orElse(Set.of());
        return queue(step, command, (other, _) -> isObsolete(step, other, objects));
    }

    /**
     * @param isReplaced tests a queued change of the same project, given the new one's description
     */
    public static Result queue(
            Step step,
            LockCommand.DelayChange command,
            BiPredicate<PendingChange, String> isReplaced) {
        if (!(step.attempt(trial -> trial.apply(command.change())).outcome()
                        instanceof Outcome.Rejected(_, var reason, String description))
                || reason != Reason.DELAYED) {
            throw Rejection.stale("the cluster has changed meanwhile; repeat the request");
        }
        LockBook book = step.state().locks();
        List<PendingChange> pending = new ArrayList<>(book.pending());
        for (PendingChange other : pending) {
            if (other.change().equals(command.change())) {
                return step.applied(step.state(), other.id());
            }
        }
        String project = projectOf(command.change());
        pending.removeIf(other ->
                projectOf(other.change()).equals(project) && isReplaced.test(other, description));
        long ofProjects =
                pending.stream().filter(other -> !projectOf(other.change()).isEmpty()).count();
        boolean isFull =
                project.isEmpty()
                        ? pending.size() >= PENDING_MAX
                        : ofProjects >= PENDING_MAX / 2
                                || pending.stream()
                                                .filter(other ->
                                                        projectOf(other.change()).equals(project))
                                                .count()
                                        >= PENDING_PER_PROJECT_MAX;
        if (isFull) {
            throw Rejection.invalid(
                    "too many changes wait for the cluster lock's delay; wait, or cancel some with 'ashlar lock cancel'");
        }
        // Commands of one log entry share its index.
        long id = Math.max(step.index(), pending.isEmpty() ? 0 : pending.getLast().id() + 1);
        pending.add(
                new PendingChange(
                        id,
                        command.change(),
                        description,
                        book.after(command.millis(), book.settings().delaySeconds() * 1000)));
        return step.applied(step.state().withLocks(book.withPending(pending)), id);
    }

    /** Empty unless a project's token has asked for the change. */
    public static String projectOf(Command change) {
        return switch (change) {
            case ProjectCommand.InProject(String project, _) -> project;
            case ClusterCommand.Batch(var changes) -> projectOf(changes.getFirst());
            default -> "";
        };
    }

    static Result cancel(Step step, long id) {
        LockBook book = step.state().locks();
        List<PendingChange> left =
                book.pending().stream().filter(change -> change.id() != id).toList();
        if (left.size() == book.pending().size()) {
            throw Rejection.notFound(
                    "no change " + id + " is pending; 'ashlar lock show' lists them");
        }
        return step.applied(step.state().withLocks(book.withPending(left)));
    }

    /** Applies the changes that are due. */
    static ControlState withDue(Step step) {
        ControlState state = step.state();
        LockBook book = state.locks();
        List<PendingChange> due =
                book.pending().stream().filter(change -> book.hasPassed(change.due())).toList();
        for (PendingChange change : due) {
            // One change can drop the next.
            if (state.locks().pending().contains(change)) {
                ControlState rest = without(state, change::equals);
                state = undelayed(step.on(rest), change.change()).state();
            }
        }
        return state;
    }

    public static ControlState without(ControlState state, Predicate<PendingChange> isGone) {
        LockBook book = state.locks();
        return state.withLocks(
                book.withPending(book.pending().stream().filter(isGone.negate()).toList()));
    }

    /** Applies a change without the delay. One that no longer fits the state has no effect. */
    public static Result undelayed(Step step, Command change) {
        LockBook book = step.state().locks();
        LockSettings settings = book.settings();
        Result result =
                step.on(step.state().withLocks(book.withSettings(settings.withoutDelay())))
                        .attempt(trial -> trial.apply(change));
        ControlState after = result.state();
        return change instanceof LockCommand.SetLock && result.outcome() instanceof Outcome.Applied
                ? result
                : result.with(after.withLocks(after.locks().withSettings(settings)));
    }

    /**
     * Drops the queued changes of the objects that a command has changed. Each replaces all
     * settings of its object, so it would undo that command.
     */
    public static ControlState tidied(Step step, ControlState after) {
        if (after.locks().pending().isEmpty()) {
            return after;
        }
        Set<String> changed = SettingChanges.of(new StateChange(step.state(), after)).keySet();
        return changed.isEmpty()
                ? after
                : without(after, pending -> isObsolete(step, pending, changed));
    }

    /** Whether a change concerns one of these objects, or does not apply any more. */
    private static boolean isObsolete(Step step, PendingChange pending, Set<String> objects) {
        return objectsOf(step, pending.change())
                .map(own -> !Collections.disjoint(own, objects))
                .orElse(true);
    }

    /** Empty if the change would be refused. */
    private static Optional<Set<String>> objectsOf(Step step, Command change) {
        Result trial = undelayed(step.on(without(step.state(), _ -> true)), change);
        return trial.outcome() instanceof Outcome.Applied
                ? Optional.of(
                        SettingChanges.of(new StateChange(step.state(), trial.state())).keySet())
                : Optional.empty();
    }
}
