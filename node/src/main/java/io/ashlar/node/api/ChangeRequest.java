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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request that may change something, while its handler runs; bound to the thread, so that every
 * command that the handler submits is told apart by it. Owned by that thread.
 */
final class ChangeRequest {
    static final ScopedValue<ChangeRequest> CURRENT = ScopedValue.newInstance();

    /**
     * After so long no step begins any more. One may take 20 s, and callers wait for 40: what takes
     * effect later would do so when they believe that it has failed.
     */
    private static final long BEGIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final AdminRequest request;
    private final Caller caller;
    private final boolean isTrial;
    private final LongSupplier nanos;
    private final long begunNanos;
    private @Nullable ControlState imagined;
    private int steps;
    private boolean hasUnknownOutcome;

    /**
     * @param node this one
     * @param millis by the wall clock
     * @param nanos a clock that only goes on
     */
    ChangeRequest(ApiRequest request, NodeId node, long millis, LongSupplier nanos) {
        this.nanos = nanos;
        this.begunNanos = nanos.getAsLong();
        this.caller = request.caller();
        this.isTrial = request.flag("dryRun");
        this.request =
                new AdminRequest(
                        request.key(),
                        0,
                        digest(request),
                        node,
                        millis,
                        words(request.caller().address(), Limits.ADDRESS_MAX),
                        words(request.caller().user(), Limits.NAME_MAX),
                        words(request.method() + " " + request.path(), Limits.AUDIT_TEXT_MAX),
                        words(detail(request), Limits.AUDIT_TEXT_MAX),
                        words(request.caller().token(), Limits.NAME_MAX));
    }

    /** What the thread does now, if it is a change. */
    static Optional<ChangeRequest> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /**
     * Whether the caller wants to know only what would become of it: then it goes by a copy of the
     * control state, and nothing may be done that is not a command.
     */
    boolean isTrial() {
        return isTrial;
    }

    static boolean isTrialNow() {
        return current().map(ChangeRequest::isTrial).orElse(false);
    }

    /** The state as it would be, if commands of a trial have been applied to it. */
    ControlState seen(ControlState real) {
        return imagined == null ? real : imagined;
    }

    /** Applies a command to that state alone. */
    Outcome tryOut(ControlState real, Command command) {
        ControlState before = seen(real);
        var result = ControlStateMachine.apply(before, before.index() + 1, command);
        imagined = result.state();
        return result.outcome();
    }

    AdminRequest asked() {
        return new AdminRequest(
                request.key(),
                steps,
                request.digest(),
                request.node(),
                request.millis(),
                request.address(),
                request.user(),
                request.action(),
                request.detail(),
                request.token());
    }

    /** Refuses a command whose effect is beyond the caller's role. */
    void authorize(ControlState state, Command command) {
        caller.checkRole(RequiredRole.of(seen(state), command));
    }

    /** To be called before anything is changed: its caller may have given it up. */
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

    static void checkTimeOfCurrent() {
        current().ifPresent(ChangeRequest::checkTime);
    }

    /** The command as a part of this request. */
    Command with(Command command) {
        return new Command.Administer(asked(), command);
    }

    /** A command was applied, or another node has done a part and has told so itself. */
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

    /** For the node that does it in this one's stead, which tells it in the audit log. */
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
     * Tells requests apart that were given the same key by mistake. Secrets do not count: whoever
     * sees the digest could try words until one fits.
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
            throw new IllegalStateException(e); // every JDK has it
        }
    }

    private static byte[] withoutSecrets(byte[] body) {
        try {
            return Json.MAPPER.readTree(body) instanceof ObjectNode fields && maskSecrets(fields)
                    ? Json.MAPPER.writeValueAsBytes(fields)
                    : body;
        } catch (JacksonException e) {
            return new byte[0]; // The handler refuses it.
        }
    }

    /** Whether there were any. */
    private static boolean maskSecrets(ObjectNode fields) {
        List<String> secrets =
                fields.propertyNames().stream()
                        .filter(name -> name.toLowerCase(Locale.ROOT).contains("secret"))
                        .toList();
        secrets.forEach(name -> fields.put(name, "***"));
        return !secrets.isEmpty();
    }

    /** Query and body, without what nobody may read later. */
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
            // The handler refuses it, so nothing is told of it.
        }
        return query.trim();
    }

    /** Printable letters only, and not too many: people read them on terminals. */
    private static String words(String text, int lettersMax) {
        StringBuilder out = new StringBuilder();
        text.codePoints()
                .limit(lettersMax)
                .map(c ->
                        Character.isISOControl(c) || Character.getType(c) == Character.FORMAT
                                ? '?'
                                : c)
                .forEach(out::appendCodePoint);
        return out.length() <= lettersMax ? out.toString() : out.substring(0, lettersMax);
    }
}
