package io.ashlar.node.api;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.metadata.command.Outcome;

/** An error response. */
public final class ApiException extends RuntimeException {
    private static final String OUT_OF_TOUCH = "out_of_touch";
    private static final String UNKNOWN_OUTCOME = "unknown_outcome";

    private final int status;
    private final ClusterSchemas.Failure failure;

    /**
     * @param status the HTTP status
     * @param code machine-readable
     * @param message what is wrong
     * @param remedy what to do
     */
    public ApiException(int status, String code, String message, String remedy) {
        super(message);
        this.status = status;
        this.failure = new ClusterSchemas.Failure(code, message, remedy);
    }

    public static ApiException invalid(String message, String remedy) {
        return new ApiException(400, "invalid", message, remedy);
    }

    public static ApiException notFound(String message, String remedy) {
        return new ApiException(404, "not_found", message, remedy);
    }

    /** The node has no leader, and has changed nothing. */
    public static ApiException outOfTouch(String message, String remedy) {
        return new ApiException(503, OUT_OF_TOUCH, message, remedy);
    }

    public static ApiException unknownOutcome(String message, String remedy) {
        return new ApiException(503, UNKNOWN_OUTCOME, message, remedy);
    }

    /** Converts a rejection by the state machine, whose messages read "problem; remedy". */
    public static ApiException of(Outcome.Rejected rejected) {
        String message = rejected.message();
        return switch (rejected.reason()) {
            case NOT_FOUND -> of(404, "not_found", message);
            case EXISTS -> of(409, "exists", message);
            case STALE -> of(409, "stale", message);
            case INVALID -> of(400, "invalid", message);
            case IN_USE -> of(409, "in_use", message);
            case QUOTA -> of(409, "quota_exceeded", message);
            case FORBIDDEN -> of(403, "forbidden", message);
            case VERSION -> of(409, "format_version", message);
        };
    }

    /** For a message in the form "problem; remedy". */
    public static ApiException of(int status, String code, String message) {
        int semicolon = message.lastIndexOf("; ");
        String problem = semicolon < 0 ? message : message.substring(0, semicolon);
        String remedy = semicolon < 0 ? "correct the request" : message.substring(semicolon + 2);
        return new ApiException(status, code, problem, remedy);
    }

    /** Whether callers conclude from this error that the request has changed nothing. */
    boolean impliesNoChange() {
        return status == 404 || failure.code().equals(OUT_OF_TOUCH);
    }

    public int status() {
        return status;
    }

    public ClusterSchemas.Failure failure() {
        return failure;
    }
}
