package io.ashlar.metadata.rules;

import io.ashlar.metadata.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Abandons a command, together with the commands that enclose it. {@link Step#attempt} turns it
 * into an outcome, so it never leaves the state machine.
 */
public final class Rejection extends RuntimeException {
    private final Reason reason;

    public Rejection(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    public static Rejection notFound(String message) {
        return new Rejection(Reason.NOT_FOUND, message);
    }

    public static Rejection exists(String message) {
        return new Rejection(Reason.EXISTS, message);
    }

    public static Rejection stale(String message) {
        return new Rejection(Reason.STALE, message);
    }

    public static Rejection invalid(String message) {
        return new Rejection(Reason.INVALID, message);
    }

    public static Rejection inUse(String message) {
        return new Rejection(Reason.IN_USE, message);
    }

    public static Rejection quota(String message) {
        return new Rejection(Reason.QUOTA, message);
    }

    /** Rejects the command as invalid if there is a problem, whose text follows the subject. */
    public static void requireValid(String subject, @Nullable String problem) {
        if (problem != null) {
            throw invalid(subject + problem);
        }
    }
}
