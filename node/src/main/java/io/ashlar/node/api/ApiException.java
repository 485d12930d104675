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
        int semicolon = message.lastIndexOf("; ");
        String problem = semicolon < 0 ? message : message.substring(0, semicolon);
        String remedy = semicolon < 0 ? "correct the request" : message.substring(semicolon + 2);
        return switch (rejected.reason()) {
            case NOT_FOUND -> new ApiException(404, "not_found", problem, remedy);
            case EXISTS -> new ApiException(409, "exists", problem, remedy);
            case STALE -> new ApiException(409, "stale", problem, remedy);
            case INVALID -> new ApiException(400, "invalid", problem, remedy);
            case IN_USE -> new ApiException(409, "in_use", problem, remedy);
            case QUOTA -> new ApiException(409, "quota_exceeded", problem, remedy);
            case FORBIDDEN -> new ApiException(403, "forbidden", problem, remedy);
            case VERSION -> new ApiException(409, "format_version", problem, remedy);
        };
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
