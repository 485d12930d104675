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
    private final transient Schemas.Failure failure;

    /** Of a node's refusal; otherwise 0. */
    private final int httpStatus;

    private CliException(int exitCode, Schemas.Failure failure, int httpStatus) {
        super(failure.message() + (failure.remedy().isEmpty() ? "" : "; " + failure.remedy()));
        this.exitCode = exitCode;
        this.failure = failure;
        this.httpStatus = httpStatus;
    }

    /**
     * @param text of the form "problem; remedy", or only the problem
     */
    private static CliException own(int exitCode, String code, String text) {
        String[] parts = text.split("; ", 2);
        return new CliException(
                exitCode, new Schemas.Failure(code, parts[0], parts.length > 1 ? parts[1] : ""), 0);
    }

    public static CliException failed(String message) {
        return own(EXIT_FAILED, "failed", message);
    }

    public static CliException usage(String message) {
        return own(EXIT_USAGE, "usage", message);
    }

    public static CliException unreachable(String message) {
        return own(EXIT_UNREACHABLE, "unreachable", message);
    }

    /** A node has refused a request. */
    public static CliException refused(Schemas.Failure failure, int httpStatus) {
        return new CliException(EXIT_FAILED, failure, httpStatus);
    }

    /** The same failure, with more text after its remedy. */
    public CliException withAdvice(String advice) {
        String remedy = failure.remedy().isEmpty() ? advice : failure.remedy() + "; " + advice;
        return new CliException(
                exitCode,
                new Schemas.Failure(failure.code(), failure.message(), remedy),
                httpStatus);
    }

    public int exitCode() {
        return exitCode;
    }

    /** A node's response, or the command's own failure in the same form. */
    public Schemas.Failure failure() {
        return failure;
    }

    /** Whether a node has refused the request and changed nothing, and a retry would not help. */
    public boolean isFinalRefusal() {
        return httpStatus / 100 == 4 && !hasApiCode("stale");
    }

    /** A node's message without its remedy; all the text of the command's own failure. */
    public String problem() {
        return httpStatus == 0 ? String.valueOf(getMessage()) : failure.message();
    }

    public boolean hasApiCode(String code) {
        return httpStatus != 0 && failure.code().equals(code);
    }
}
