package io.ashlar.common;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks of arguments, and of invariants whose violation must stop the process. */
public final class Check {
    private static final Logger LOG = LoggerFactory.getLogger(Check.class);

    /** Whether a broken invariant halts the process; tests and the simulation leave it off. */
    private static volatile boolean haltOnViolation = Boolean.getBoolean("ashlar.haltOnViolation");

    private Check() {}

    /** Thrown for a broken invariant. Nothing in this product catches it to continue. */
    public static final class InvariantViolation extends AssertionError {
        InvariantViolation(String message) {
            super(message);
        }
    }

    /**
     * A broken invariant halts the node: a crash costs availability, running on after corruption
     * costs data. Simulation and tests leave the property {@code ashlar.haltOnViolation} off and
     * see the exception.
     */
    public static void invariant(boolean holds, String format, @Nullable Object... arguments) {
        if (!holds) {
            throw violation(String.format(Locale.ROOT, format, arguments));
        }
    }

    /** Separate, so that the JIT compiler inlines every check and allocates no arguments. */
    private static InvariantViolation violation(String message) {
        InvariantViolation violation = new InvariantViolation(message);
        if (haltOnViolation) {
            LOG.error(LogMarkers.LAST_MESSAGE, "invariant broken, halting: {}", message, violation);
            Runtime.getRuntime().halt(70);
        }
        return violation;
    }

    /** Throws {@link IllegalArgumentException} unless the condition holds. */
    public static void argument(boolean holds, String format, @Nullable Object... arguments) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(Locale.ROOT, format, arguments));
        }
    }

    /** Called by {@code main}: from here on a broken invariant halts the process. */
    public static void haltOnViolation() {
        haltOnViolation = true;
    }
}
