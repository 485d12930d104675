package io.ashlar.control.core;

import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Blocking access to the control state, for operations. */
public final class ControlAccess {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** How long a status request waits for a leader before it uses the local view. */
    private static final Duration STATUS_WAIT = Duration.ofSeconds(1);

    private static final ScopedValue<Boolean> WITHOUT_BARRIERS = ScopedValue.newInstance();

    private static final ScopedValue<Boolean> KEEPS_MAPPINGS = ScopedValue.newInstance();

    private static final ScopedValue<ViewPolicy> VIEW_POLICY = ScopedValue.newInstance();

    private final MetadataClient client;
    private final Environment environment;

    public ControlAccess(MetadataClient client, Environment environment) {
        this.client = client;
        this.environment = environment;
    }

    public Environment env() {
        return environment;
    }

    /**
     * Like {@link MetadataClient#watch}. The listener sees all projects, and must not block: it
     * runs on the thread that applies commands.
     */
    public Runnable watch(Consumer<ControlState> listener) {
        return client.watch(Runnable::run, listener);
    }

    /** Runs a read in which {@link #current} returns the local view, even without a leader. */
    public static <T> T withoutBarriers(Supplier<T> read) {
        return ScopedValue.where(WITHOUT_BARRIERS, true).call(read::get);
    }

    /** Runs a change whose commands are refused if they would remove a mapping. */
    public static void keepingMappings(boolean isWanted, Runnable change) {
        ScopedValue.where(KEEPS_MAPPINGS, isWanted).run(change);
    }

    /** Runs a request whose commands treat the views of hosts by a policy. */
    public static <T> T under(ViewPolicy policy, Supplier<T> request) {
        return ScopedValue.where(VIEW_POLICY, policy).call(request::get);
    }

    /** The local view, which may be stale, as the caller's project sees it. */
    public ControlState newest() {
        return ProjectContext.visible(unfiltered());
    }

    /**
     * Like {@link #newest}, but with all projects. None of it may reach a project's token
     * unfiltered.
     */
    public ControlState unfiltered() {
        ControlState real = client.state();
        return ChangeRequest.current().map(change -> change.visibleState(real)).orElse(real);
    }

    public boolean isInTouch() {
        return client.isInTouch();
    }

    public boolean isLeader() {
        return client.isLeader();
    }

    /** The failover timers that this node uses now. */
    public FailoverTimers timers() {
        return client.timers();
    }

    /** A linearizable read: the view includes every change acknowledged before this call. */
    public ControlState current() {
        if (!WITHOUT_BARRIERS.isBound() && !passesReadBarrier(TIMEOUT)) {
            throw ControlException.outOfTouch(
                    "this node has no contact with a leader",
                    "start the nodes that are down ('ashlar status' names them), or ask another node");
        }
        return newest();
    }

    /**
     * The local view if it has what a request needs, and otherwise {@link #current}. That saves a
     * read barrier, and is only for what never changes while it exists, such as a snapshot's data.
     */
    public ControlState viewWith(Predicate<ControlState> hasIt) {
        ControlState local = newest();
        return hasIt.test(local) ? local : current();
    }

    /**
     * Like {@link #current}, but falls back to the local view if no leader replies soon. For
     * requests that must always be answered. A node that has just started may then show a very old
     * state.
     */
    public ControlState newestKnown() {
        passesReadBarrier(STATUS_WAIT);
        return newest();
    }

    /**
     * Submits a command as a step of the current request, if any. Throws an {@link
     * ControlException} unless it was applied.
     */
    public Outcome.Applied submit(Command command) {
        Optional<ChangeRequest> change = ChangeRequest.current();
        change.ifPresent(request -> request.authorize(client.state(), command));
        checkProtection(List.of(command));
        if (change.isPresent() && change.get().isDryRun()) {
            return applied(change.get().applyDryRun(client.state(), conditions().apply(command)));
        }
        change.ifPresent(ChangeRequest::checkTime);
        Outcome outcome = outcomeOf(asStep().apply(command));
        if (isDelayed(outcome) && change.isPresent()) {
            throw delay(change.get(), conditions().apply(command));
        }
        Outcome.Applied applied = applied(outcome);
        change.ifPresent(ChangeRequest::onStep);
        return applied;
    }

    /** Submits the settings of one request. From format version 6 on, all apply or none. */
    public void submitAll(List<? extends Command> commands) {
        if (commands.size() > 1 && client.state().versions().isFormat6()) {
            submit(new ClusterCommand.Batch(List.copyOf(commands)));
        } else {
            checkProtection(commands);
            commands.forEach(this::submit);
        }
    }

    /** Throws the {@link ControlException} that {@link #submit} would, and changes nothing. */
    public void check(Command command) {
        ControlState state = unfiltered();
        Outcome outcome =
                ControlStateMachine.apply(state, state.index() + 1, conditions().apply(command))
                        .outcome();
        if (!isDelayed(outcome)) {
            applied(outcome);
        }
        checkProtection(List.of(command));
    }

    /**
     * Refuses commands that would reduce protection, unless the current request confirms that.
     * {@link #submit} calls it; a request with several commands calls it before the first.
     */
    public void checkProtection(List<? extends Command> commands) {
        if (ChangeRequest.mustKeepProtection()) {
            ControlState before = unfiltered();
            ControlState after = before;
            for (Command command : commands) {
                after = ChangeRequest.applyWithoutDelay(after, conditions().apply(command)).state();
            }
            Reductions.refuse(new StateChange(before, after));
        }
    }

    /** Like {@link #submit}, but not as a step of the current request. */
    public Outcome.Applied submitPlain(Command command) {
        return send(
                command instanceof AccessCommand.ConcludeRequest
                        ? command
                        : conditions().apply(command));
    }

    /** Submits a command of the cluster's own, outside the current request and its project. */
    public void submitAsCluster(Command command) {
        send(command);
    }

    /**
     * Wraps commands in the conditions of the current thread. The result can be used on any thread.
     */
    private UnaryOperator<Command> conditions() {
        String project = ProjectContext.project();
        boolean keepsMappings = KEEPS_MAPPINGS.orElse(false);
        // Before format version 6, no change is refused for a view.
        ViewPolicy policy =
                client.state().versions().isFormat6()
                        ? VIEW_POLICY.orElse(ViewPolicy.REFUSE)
                        : ViewPolicy.REFUSE;
        UnaryOperator<Command> each =
                change -> {
                    Command command =
                            policy == ViewPolicy.REFUSE
                                    ? change
                                    : new HostCommand.WithViewPolicy(policy, change);
                    Command kept = keepsMappings ? new HostCommand.KeepMappings(command) : command;
                    return project.isEmpty() ? kept : new ProjectCommand.InProject(project, kept);
                };
        return change ->
                change instanceof ClusterCommand.Batch(var parts)
                        ? new ClusterCommand.Batch(parts.stream().map(each).toList())
                        : each.apply(change);
    }

    private Outcome.Applied send(Command command) {
        return applied(outcomeOf(command));
    }

    static boolean isDelayed(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected
                && rejected.reason() == Outcome.Reason.DELAYED;
    }

    /**
     * Queues a change that the cluster lock delays. The request fails, because scripts take success
     * to mean that it is applied.
     */
    private ControlException delay(ChangeRequest request, Command command) {
        long id =
                send(request.delayed(new LockCommand.DelayChange(command, environment.millis())))
                        .value();
        String when =
                client.state().locks().pending().stream()
                        .filter(change -> change.id() == id)
                        .map(change -> change.description() + " until " + change.due().date())
                        .findFirst()
                        .orElse("this change");
        return ControlException.conflict(
                "delayed",
                "the cluster lock delays " + when,
                "it then takes effect by itself, unless you change the same object again, or run 'ashlar lock cancel "
                        + id
                        + "'");
    }

    private Outcome outcomeOf(Command command) {
        return outcome(done -> client.submit(command, Runnable::run, done));
    }

    /**
     * Lets another component submit a step of the current request. Throws an {@link
     * ControlException} unless it was applied.
     *
     * @param start starts the operation, given a function that tags the command and a callback for
     *     the outcome
     */
    public Outcome.Applied submitted(BiConsumer<UnaryOperator<Command>, Consumer<Outcome>> start) {
        ChangeRequest.checkTimeOfCurrent();
        UnaryOperator<Command> asStep = asStep();
        Outcome.Applied applied = submittedPlain(done -> start.accept(asStep, done));
        ChangeRequest.current().ifPresent(ChangeRequest::onStep);
        return applied;
    }

    /** Adds the {@link #conditions}, and tags a command with the current request, if any. */
    private UnaryOperator<Command> asStep() {
        UnaryOperator<Command> conditions = conditions();
        ChangeRequest change = ChangeRequest.current().orElse(null);
        return change == null ? conditions : command -> change.with(conditions.apply(command));
    }

    /** Like the method above, but not as a step of the current request. */
    public Outcome.Applied submittedPlain(Consumer<Consumer<Outcome>> start) {
        return applied(outcome(start));
    }

    /** Waits for the outcome. After a timeout the command may still be applied. */
    private Outcome outcome(Consumer<Consumer<Outcome>> start) {
        Outcome outcome =
                Waits.callback(environment.clock(), TIMEOUT, start)
                        .orElse(new Outcome.Unknown("it is still in progress"));
        if (outcome instanceof Outcome.Unknown) {
            ChangeRequest.current().ifPresent(ChangeRequest::onUnknownOutcome);
        }
        return outcome;
    }

    private static Outcome.Applied applied(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.Rejected rejected -> throw ControlException.of(rejected);
            case Outcome.Unknown unknown ->
                    throw ControlException.unknownOutcome(
                            "the change may or may not have been made: " + unknown.message(),
                            "check before you retry; 'ashlar status' lists the nodes that are"
                                    + " down");
        };
    }

    /** Returns whether the local view has caught up with the leader's in time. */
    private boolean passesReadBarrier(Duration timeout) {
        Consumer<Consumer<Long>> start = done -> client.readBarrier(Runnable::run, done::accept);
        return Waits.callback(environment.clock(), timeout, start).orElse(-1L) >= 0;
    }
}
