package io.ashlar.cli.common;

import io.ashlar.api.Schemas;

/** A failed command. The message says what is wrong and what to do. */
public final class CliException extends RuntimeException {
    public static final int EXIT_OK = 0;

    /** The request failed. */
    public static final int EXIT_FAILED = 1;

    /** The command line is wrong. */
    public static final int EXIT_USAGE = 2;

    /** No node answered. */
    public static final int EXIT_UNREACHABLE = 3;

    private final int exitCode;

    private final String apiCode;

    /** A node's message without its remedy. */
    private final String problem;

    /** Of a node's refusal; otherwise 0. */
    private final int httpStatus;

    private CliException(int exitCode, String message) {
        this(exitCode, message, message, "", 0);
    }

    private CliException(
            int exitCode, String message, String problem, String apiCode, int httpStatus) {
        super(message);
        this.problem = problem;
        this.httpStatus = httpStatus;
        this.apiCode = apiCode;
        this.exitCode = exitCode;
    }

    public static CliException failed(String message) {
        return new CliException(EXIT_FAILED, message);
    }

    public static CliException usage(String message) {
        return new CliException(EXIT_USAGE, message);
    }

    public static CliException unreachable(String message) {
        return new CliException(EXIT_UNREACHABLE, message);
    }

    public int exitCode() {
        return exitCode;
    }

    /** A node has refused a request. */
    public static CliException refused(Schemas.Failure failure, int httpStatus) {
        return new CliException(
                EXIT_FAILED,
                failure.message() + "; " + failure.remedy(),
                failure.message(),
                failure.code(),
                httpStatus);
    }

    /** Whether a node has refused the request and changed nothing, and a retry would not help. */
    public boolean isFinalRefusal() {
        return httpStatus / 100 == 4 && !hasApiCode("stale");
    }

    public String problem() {
        return problem;
    }

    public boolean hasApiCode(String code) {
        return apiCode.equals(code);
    }
}
