package io.ashlar.control.core;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context of a mutating request while its handler runs. It is bound to the handler's thread, so
 * that every submitted command is tagged with it. Confined to that thread.
 */
public final class ChangeRequest {
    /** Begins the audited action of a request that the cluster lock has delayed. */
    public static final String DELAYED = "DELAYED ";

    private static final ScopedValue<ChangeRequest> CURRENT = ScopedValue.newInstance();

    /**
     * No step starts after this time. A step may take 20 s and clients wait 40 s, so a later one
     * could take effect after the client has reported a failure.
     */
    private static final long BEGIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final AdminRequest request;
    private final Caller caller;
    private final boolean isDryRun;
    private final boolean mayReduceProtection;
    private final LongSupplier nanos;
    private final long begunNanos;
    private final Map<String, String> namesById = new TreeMap<>();
    private @Nullable ControlState dryRunState;
    private int steps;
    private boolean hasUnknownOutcome;

    /**
     * @param request describes it for the audit log
     * @param mayReduceProtection whether the caller has confirmed its {@link Reductions}
     */
    public ChangeRequest(
            AdminRequest request,
            Caller caller,
            boolean isDryRun,
            boolean mayReduceProtection,
            LongSupplier nanos) {
        this.request = request;
        this.caller = caller;
        this.isDryRun = isDryRun;
        this.mayReduceProtection = mayReduceProtection;
        this.nanos = nanos;
        this.begunNanos = nanos.getAsLong();
    }

    /** Runs an operation as a part of this request. */
    public <T> T run(Supplier<T> operation) {
        return ScopedValue.where(CURRENT, this).call(operation::get);
    }

    /** The current thread's request, if it is a change. */
    public static Optional<ChangeRequest> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /**
     * Whether this is a dry run. Commands then apply to a private copy of the control state, and
     * handlers must have no other side effects.
     */
    public boolean isDryRun() {
        return isDryRun;
    }

    public static boolean isCurrentDryRun() {
        return current().map(ChangeRequest::isDryRun).orElse(false);
    }

    /** The state with the commands of the dry run applied, if any. */
    ControlState visibleState(ControlState real) {
        return dryRunState == null ? real : dryRunState;
    }

    /** Applies a command to the dry run's private state. */
    Outcome applyDryRun(ControlState real, Command command) {
        Result result = applyWithoutDelay(visibleState(real), command);
        dryRunState = result.state();
        return result.outcome();
    }

    /** What a command does, now or after the cluster lock's delay. */
    static Result applyWithoutDelay(ControlState before, Command command) {
        Result result = ControlStateMachine.apply(before, before.index() + 1, command);
        if (!ControlAccess.isDelayed(result.outcome())) {
            return result;
        }
        LockBook locks = before.locks();
        return ControlStateMachine.apply(
                before.withLocks(locks.withSettings(locks.settings().withoutDelay())),
                before.index() + 1,
                command);
    }

    /** Whether there is a current request, and it may not reduce protection. */
    static boolean mustKeepProtection() {
        return current().filter(change -> !change.mayReduceProtection).isPresent();
    }

    /** Adds a name to the current change's audit entry, if its path or body has an id instead. */
    public static void auditName(String reference, String name) {
        if (!reference.equals(name)) {
            current().ifPresent(change -> change.namesById.putIfAbsent(reference, name));
        }
    }

    /** The path keeps its ids, whose names precede the detail. The body gets the names instead. */
    private String detailWithNames() {
        StringBuilder names = new StringBuilder();
        String detail = request.detail();
        for (var entry : namesById.entrySet()) {
            if ((request.action() + "/").contains("/" + entry.getKey() + "/")) {
                names.append("[" + entry.getKey() + "=" + entry.getValue() + "] ");
            }
            detail = detail.replace('"' + entry.getKey() + '"', '"' + entry.getValue() + '"');
        }
        return (names + detail).strip();
    }

    public AdminRequest toAdminRequest() {
        return new AdminRequest(
                request.key(),
                steps,
                request.digest(),
                request.node(),
                request.millis(),
                request.address(),
                request.user(),
                request.action(),
                printable(detailWithNames(), Limits.AUDIT_TEXT_MAX),
                request.token());
    }

    /** Refuses a command whose effect is beyond the caller's role. */
    void authorize(ControlState state, Command command) {
        caller.checkRole(RequiredRole.of(visibleState(state), command));
    }

    /** Call before each change: the client may have timed out. */
    void checkTime() {
        if (nanos.getAsLong() - begunNanos > BEGIN_NANOS_MAX) {
            throw ControlException.conflict(
                    "timed_out",
                    "the request timed out, and "
                            + (steps == 0 ? "nothing was changed" : "it was only partly applied"),
                    steps == 0
                            ? "retry when the cluster is less busy"
                            : "check what was changed, and repeat the rest");
        }
    }

    public static void checkTimeOfCurrent() {
        current().ifPresent(ChangeRequest::checkTime);
    }

    /** Tags a command with this request. */
    Command with(Command command) {
        return new AccessCommand.Administer(toAdminRequest(), command);
    }

    /**
     * Audits the queuing of a change. It has no idempotency key, so that a retry is not taken for
     * an applied step.
     */
    Command delayed(LockCommand.DelayChange command) {
        AdminRequest asked = toAdminRequest();
        return new AccessCommand.Administer(
                new AdminRequest(
                        "",
                        0,
                        0,
                        asked.node(),
                        asked.millis(),
                        asked.address(),
                        asked.user(),
                        printable(DELAYED + asked.action(), Limits.AUDIT_TEXT_MAX),
                        asked.detail(),
                        asked.token()),
                command);
    }

    /** Counts an applied command, or a step that another node has run and audited. */
    public void onStep() {
        steps++;
    }

    /** A command got no outcome in time, and may still be applied. */
    void onUnknownOutcome() {
        hasUnknownOutcome = true;
    }

    public boolean mayHaveChanged() {
        return steps > 0 || hasUnknownOutcome;
    }

    /** Truncates text and replaces control characters, because it is shown on terminals. */
    public static String printable(String text, int lengthMax) {
        StringBuilder out = new StringBuilder();
        text.codePoints()
                .limit(lengthMax)
                .map(c ->
                        Character.isISOControl(c) || Character.getType(c) == Character.FORMAT
                                ? '?'
                                : c)
                .forEach(out::appendCodePoint);
        return out.length() <= lengthMax ? out.toString() : out.substring(0, lengthMax);
    }
}
