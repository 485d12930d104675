package io.ashlar.node.exit;

import org.jspecify.annotations.Nullable;

/**
 * An error that only an operator can fix. The message is one line: what is wrong, where, and what
 * to do. It is printed without a stack trace; no data was changed.
 */
public final class OperatorException extends RuntimeException {
    /** Exit code if the environment prevents the start. */
    public static final int EXIT_START = 1;

    /** Exit code for an invalid configuration. */
    public static final int EXIT_CONFIGURATION = 2;

    private final int exitCode;

    private OperatorException(int exitCode, String message, @Nullable Throwable cause) {
        super(message.replace('\n', ' '), cause);
        this.exitCode = exitCode;
    }

    public static OperatorException configuration(String message) {
        return new OperatorException(EXIT_CONFIGURATION, message, null);
    }

    /** The environment prevents the start: a port, a disk, or another cluster's data. */
    public static OperatorException start(String message) {
        return new OperatorException(EXIT_START, message, null);
    }

    /** As {@link #start(String)}, with the cause for the log at debug level. */
    public static OperatorException start(String message, @Nullable Throwable cause) {
        return new OperatorException(EXIT_START, message, cause);
    }

    /** For a failure whose message already has the remedy. */
    public static OperatorException start(RuntimeException cause) {
        return start(String.valueOf(cause.getMessage()), cause);
    }

    public int exitCode() {
        return exitCode;
    }
}
