package io.ashlar.control.core;

import io.ashlar.api.Schemas;
import io.ashlar.backup.store.StorageException;
import io.ashlar.metadata.model.Outcome;
import org.jspecify.annotations.Nullable;

/** An operation's failure, with a machine-readable code, a message and a remedy. */
public final class ControlException extends RuntimeException {
    private static final String OUT_OF_TOUCH = "out_of_touch";

    public enum Kind {
        INVALID,
        UNAUTHENTICATED,
        FORBIDDEN,
        NOT_FOUND,
        /** The request is valid, but not in the present state. */
        CONFLICT,
        TOO_LARGE,
        KEY_REUSED,
        INTERNAL,
        /** A retry may succeed. */
        UNAVAILABLE,
        /** The change is made, but its effect is not confirmed. */
        UNCONFIRMED
    }

    private final Kind kind;
    private final Schemas.Failure failure;

    public ControlException(Kind kind, String code, String message, String remedy) {
        super(message);
        this.kind = kind;
        this.failure = new Schemas.Failure(code, message, remedy);
    }

    public static ControlException invalid(String message, String remedy) {
        return new ControlException(Kind.INVALID, "invalid", message, remedy);
    }

    public static ControlException unauthenticated(String message, String remedy) {
        return new ControlException(Kind.UNAUTHENTICATED, "unauthenticated", message, remedy);
    }

    public static ControlException forbidden(String message, String remedy) {
        return new ControlException(Kind.FORBIDDEN, "forbidden", message, remedy);
    }

    public static ControlException notFound(String message, String remedy) {
        return new ControlException(Kind.NOT_FOUND, "not_found", message, remedy);
    }

    public static ControlException conflict(String code, String message, String remedy) {
        return new ControlException(Kind.CONFLICT, code, message, remedy);
    }

    public static ControlException ofWitness() {
        return conflict(
                "witness",
                "this node is a witness, and has no cluster keys",
                "send the request to a server");
    }

    public static ControlException internal(String code, String message, String remedy) {
        return new ControlException(Kind.INTERNAL, code, message, remedy);
    }

    public static ControlException unavailable(String code, String message, String remedy) {
        return new ControlException(Kind.UNAVAILABLE, code, message, remedy);
    }

    /** The node has no leader, and has changed nothing. */
    public static ControlException outOfTouch(String message, String remedy) {
        return unavailable(OUT_OF_TOUCH, message, remedy);
    }

    public static ControlException unknownOutcome(String message, String remedy) {
        return unavailable("unknown_outcome", message, remedy);
    }

    /** Returns the value of a request's field, and throws if it is missing. */
    public static <T> T required(@Nullable T value, String field) {
        return required(value, field, "give it");
    }

    public static <T> T required(@Nullable T value, String field, String remedy) {
        if (value == null) {
            throw invalid("'" + field + "' is missing", remedy);
        }
        return value;
    }

    /** Returns the result of a lookup, and throws {@code not_found} if there is none. */
    public static <T> T found(@Nullable T object, String message, String remedy) {
        if (object == null) {
            throw notFound(message, remedy);
        }
        return object;
    }

    /** Converts a rejection by the state machine. */
    public static ControlException of(Outcome.Rejected rejected) {
        String message = rejected.message();
        return switch (rejected.reason()) {
            case NOT_FOUND -> of(Kind.NOT_FOUND, "not_found", message);
            case EXISTS -> of(Kind.CONFLICT, "exists", message);
            case STALE -> of(Kind.CONFLICT, "stale", message);
            case INVALID -> of(Kind.INVALID, "invalid", message);
            case IN_USE -> of(Kind.CONFLICT, "in_use", message);
            case QUOTA -> of(Kind.CONFLICT, "quota_exceeded", message);
            case FORBIDDEN -> of(Kind.FORBIDDEN, "forbidden", message);
            case LOCKED -> of(Kind.CONFLICT, "locked", message);
            case DELAYED ->
                    conflict(
                            "locked",
                            "the cluster lock delays " + message,
                            "make that change in a separate request");
            case STALE_VIEW -> of(Kind.CONFLICT, "stale_view", message);
            case VERSION -> of(Kind.CONFLICT, "format_version", message);
        };
    }

    /** Converts the failure of a repository or an image. */
    public static ControlException of(StorageException e) {
        return switch (e.kind()) {
            case MISSING -> of(Kind.NOT_FOUND, "not_found", e.getMessage());
            case INVALID -> of(Kind.INVALID, "invalid", e.getMessage());
            case DAMAGED -> of(Kind.CONFLICT, "backup_damaged", e.getMessage());
            case UNAVAILABLE, UNREADABLE, UNDELETABLE ->
                    of(Kind.CONFLICT, "source_unavailable", e.getMessage());
        };
    }

    /** For a text in the form "problem; remedy". */
    public static ControlException invalid(String text) {
        return of(Kind.INVALID, "invalid", text);
    }

    /** For a message in the form "problem; remedy". */
    private static ControlException of(Kind kind, String code, String message) {
        int semicolon = message.lastIndexOf("; ");
        String problem = semicolon < 0 ? message : message.substring(0, semicolon);
        String remedy = semicolon < 0 ? "correct the request" : message.substring(semicolon + 2);
        return new ControlException(kind, code, problem, remedy);
    }

    /** Whether callers conclude from this error that the request has changed nothing. */
    public boolean impliesNoChange() {
        return is(Kind.NOT_FOUND) || failure.code().equals(OUT_OF_TOUCH);
    }

    public Kind kind() {
        return kind;
    }

    public boolean is(Kind other) {
        return kind == other;
    }

    public Schemas.Failure failure() {
        return failure;
    }
}
