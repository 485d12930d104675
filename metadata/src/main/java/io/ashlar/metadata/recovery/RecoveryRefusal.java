package io.ashlar.metadata.recovery;

/** A recovery needs something from the operator. The message says what; nothing was changed. */
public final class RecoveryRefusal extends RuntimeException {
    RecoveryRefusal(String format, Object... arguments) {
        super(format.formatted(arguments));
    }
}
