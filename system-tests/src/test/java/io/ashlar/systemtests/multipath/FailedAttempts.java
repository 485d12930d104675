package io.ashlar.systemtests.multipath;

import java.util.ArrayList;
import java.util.List;

/** Where the calling thread's last multipath command spent its time, to explain a long wait. */
public final class FailedAttempts {
    private static final ThreadLocal<FailedAttempts> LAST =
            ThreadLocal.withInitial(FailedAttempts::new);

    /**
     * Consecutive attempts that failed on one path for one reason.
     *
     * @param path counted from 0
     * @param endMillis since the command began
     */
    public record Failure(int path, String reason, long endMillis) {}

    private final long beganNanos = System.nanoTime();
    private final List<Failure> failures = new ArrayList<>();

    private FailedAttempts() {}

    /** Starts the record of a command. */
    public static FailedAttempts begin() {
        FailedAttempts attempts = new FailedAttempts();
        LAST.set(attempts);
        return attempts;
    }

    public static List<Failure> ofLastCommand() {
        return List.copyOf(LAST.get().failures);
    }

    public void add(int path, String reason) {
        if (!failures.isEmpty()
                && failures.getLast().path == path
                && failures.getLast().reason.equals(reason)) {
            failures.removeLast();
        }
        failures.add(new Failure(path, reason, (System.nanoTime() - beganNanos) / 1_000_000));
    }
}
