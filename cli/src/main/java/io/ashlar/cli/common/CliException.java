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

    private CliException(int exitCode, String message, String apiCode) {
        super(message);
        this.apiCode = apiCode;
        this.exitCode = exitCode;
    }

    public static CliException failed(String message) {
        return new CliException(EXIT_FAILED, message, "");
    }

    public static CliException usage(String message) {
        return new CliException(EXIT_USAGE, message, "");
    }

    public static CliException unreachable(String message) {
        return new CliException(EXIT_UNREACHABLE, message, "");
    }

    public int exitCode() {
        return exitCode;
    }

    /** A node has refused a request. */
    public static CliException refused(Schemas.Failure failure) {
        return new CliException(
                EXIT_FAILED, failure.message() + "; " + failure.remedy(), failure.code());
    }

    public boolean hasApiCode(String code) {
        return apiCode.equals(code);
    }
}
