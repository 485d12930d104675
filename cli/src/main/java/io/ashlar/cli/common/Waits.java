package io.ashlar.cli.common;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits that fail the command when it is interrupted. */
public final class Waits {
    private static final Duration POLL = Duration.ofMillis(100);

    private Waits() {}

    public static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    /** Polls a condition at least once; false on a timeout. */
    public static boolean until(int seconds, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            sleep(POLL);
        }
        return true;
    }

    /** Restores the thread's interrupt status, and returns the failure. */
    public static CliException interrupted() {
        Thread.currentThread().interrupt();
        return CliException.failed("interrupted");
    }
}
