package io.ashlar.node.api;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.command.AdminRequest;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.ControlStateMachine;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The context of a mutating request while its handler runs. It is bound to the handler's thread, so
 * that every submitted command is tagged with it. Confined to that thread.
 */
public final class ChangeRequest {
    static final ScopedValue<ChangeRequest> CURRENT = ScopedValue.newInstance();

    /**
     * No step starts after this time. A step may take 20 s and clients wait 40 s, so a later one
     * could take effect after the client has reported a failure.
     */
    private static final long BEGIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final AdminRequest request;
    private final Caller caller;
    private final boolean isDryRun;
    private final LongSupplier nanos;
    private final long begunNanos;
    private final Map<String, String> namesById = new TreeMap<>();
    private @Nullable ControlState dryRunState;
    private int steps;
    private boolean hasUnknownOutcome;

    /**
     * @param node this node
     * @param millis wall clock time
     * @param nanos a monotonic clock
     */
    ChangeRequest(ApiRequest request, NodeId node, long millis, LongSupplier nanos) {
        this.nanos = nanos;
        this.begunNanos = nanos.getAsLong();
        this.caller = request.caller();
        this.isDryRun = request.flag("dryRun");
        this.request =
                new AdminRequest(
                        request.key(),
                        0,
                        digest(request),
                        node,
                        millis,
                        printable(request.caller().address(), Limits.ADDRESS_MAX),
                        printable(request.caller().user(), Limits.NAME_MAX),
                        printable(request.method() + " " + request.path(), Limits.AUDIT_TEXT_MAX),
                        printable(detail(request), Limits.AUDIT_TEXT_MAX),
                        printable(request.caller().token(), Limits.NAME_MAX));
    }

    /** The current thread's request, if it is a change. */
    static Optional<ChangeRequest> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /**
     * Whether this is a dry run. Commands then apply to a private copy of the control state, and
     * handlers must have no other side effects.
     */
    boolean isDryRun() {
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
        ControlState before = visibleState(real);
        var result = ControlStateMachine.apply(before, before.index() + 1, command);
        dryRunState = result.state();
        return result.outcome();
    }

    /** Adds a name to the current change's audit entry, if its path has an id instead. */
    public static void auditName(String reference, String name) {
        if (!reference.equals(name)) {
            current()
                    .filter(change ->
                            (change.request.action() + "/").contains("/" + reference + "/"))
                    .ifPresent(change -> change.namesById.putIfAbsent(reference, name));
        }
    }

    AdminRequest toAdminRequest() {
        String names =
                namesById.entrySet().stream()
                        .map(entry -> "[" + entry.getKey() + "=" + entry.getValue() + "] ")
                        .collect(Collectors.joining());
        return new AdminRequest(
                request.key(),
                steps,
                request.digest(),
                request.node(),
                request.millis(),
                request.address(),
                request.user(),
                request.action(),
                printable((names + request.detail()).strip(), Limits.AUDIT_TEXT_MAX),
                request.token());
    }

    /** Refuses a command whose effect is beyond the caller's role. */
    void authorize(ControlState state, Command command) {
        caller.checkRole(RequiredRole.of(visibleState(state), command));
    }

    /** Call before each change: the client may have timed out. */
    void checkTime() {
        if (nanos.getAsLong() - begunNanos > BEGIN_NANOS_MAX) {
            throw new ApiException(
                    409,
                    "timed_out",
                    "it took too long, and "
                            + (steps == 0 ? "nothing was changed" : "only a part of it was done"),
                    steps == 0
                            ? "retry when the cluster is less busy"
                            : "look at what there is, and do the rest");
        }
    }

    public static void checkTimeOfCurrent() {
        current().ifPresent(ChangeRequest::checkTime);
    }

    /** Tags a command with this request. */
    Command with(Command command) {
        return new Command.Administer(toAdminRequest(), command);
    }

    /** Counts an applied command, or a step that another node has run and audited. */
    void onStep() {
        steps++;
    }

    /** A command got no outcome in time, and may still be applied. */
    void onUnknownOutcome() {
        hasUnknownOutcome = true;
    }

    boolean mayHaveChanged() {
        return steps > 0 || hasUnknownOutcome;
    }

    /** Headers for a forwarded request, so that the other node audits the original caller. */
    String[] headers() {
        return new String[] {
            Caller.FOR_HEADER,
            ascii(request.address()),
            Caller.USER_HEADER,
            ascii(request.user()),
            Caller.TOKEN_HEADER,
            ascii(request.token())
        };
    }

    private static String ascii(String text) {
        return text.replaceAll("[^ -~]", "?");
    }

    /**
     * Detects an idempotency key that is reused for a different request. Secrets are excluded,
     * because the digest would allow a dictionary attack.
     */
    private static long digest(ApiRequest request) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            String head = request.method() + " " + request.path() + " ";
            digest.update(head.getBytes(StandardCharsets.UTF_8));
            digest.update(
                    new TreeMap<>(request.query()).toString().getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(digest.digest(withoutSecrets(request.body()))).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has SHA-256
        }
    }

    private static byte[] withoutSecrets(byte[] body) {
        try {
            return Json.MAPPER.readTree(body) instanceof ObjectNode fields && maskSecrets(fields)
                    ? Json.MAPPER.writeValueAsBytes(fields)
                    : body;
        } catch (JacksonException e) {
            return new byte[0]; // The handler rejects it.
        }
    }

    /** Masks secret fields; returns whether there were any. */
    private static boolean maskSecrets(ObjectNode fields) {
        List<String> secrets =
                fields.propertyNames().stream()
                        .filter(name -> name.toLowerCase(Locale.ROOT).contains("secret"))
                        .toList();
        secrets.forEach(name -> fields.put(name, "***"));
        return !secrets.isEmpty();
    }

    /** The query and body for the audit log, with secrets masked. */
    private static String detail(ApiRequest request) {
        String query = request.query().isEmpty() ? "" : new TreeMap<>(request.query()) + " ";
        if (request.body().length == 0) {
            return query.trim();
        }
        try {
            JsonNode body = Json.MAPPER.readTree(request.body());
            if (body instanceof ObjectNode fields) {
                fields.propertyNames().stream()
                        .filter(name -> fields.path(name).isNull())
                        .toList()
                        .forEach(fields::remove);
                maskSecrets(fields);
                return (query + (fields.isEmpty() ? "" : fields)).trim();
            }
        } catch (JacksonException e) {
            // The handler rejects it, so it is not audited.
        }
        return query.trim();
    }

    /** Truncates text and replaces control characters, because it is shown on terminals. */
    private static String printable(String text, int lengthMax) {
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
