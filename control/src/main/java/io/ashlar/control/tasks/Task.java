package io.ashlar.control.tasks;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Background work that a {@link TaskRunner} repeats. Its steps never overlap.
 *
 * @param name for the log and for health, such as "snapshot schedules"
 * @param interval the pause before the first step, and while the task may not run
 * @param timeLimit a step that makes no progress for this long is reported as stuck
 * @param cleanup runs after the last step
 */
@RecordBuilder
public record Task(
        String name,
        Duration interval,
        Step step,
        BooleanSupplier mayRun,
        Duration timeLimit,
        boolean needsPlatformThread,
        Runnable cleanup)
        implements TaskBuilder.With {
    /** The result of a task's last step. */
    public static final Duration END = Duration.ofNanos(-1);

    private static final Duration TIME_LIMIT_DEFAULT = Duration.ofMinutes(10);

    public interface Step {
        /** Returns the pause before the next step, or {@link #END}. */
        Duration run() throws InterruptedException;
    }

    public interface Work {
        void run() throws InterruptedException;
    }

    /** Starts at once; each step chooses the next pause. */
    public static Task paced(String name, Step step) {
        return of(name, Duration.ZERO, step);
    }

    public static Task every(String name, Duration interval, Work work) {
        return of(
                name,
                interval,
                () -> {
                    work.run();
                    return interval;
                });
    }

    /** Repeated only if it throws. */
    public static Task once(String name, Work work) {
        return paced(
                name,
                () -> {
                    work.run();
                    return END;
                });
    }

    private static Task of(String name, Duration interval, Step step) {
        return new Task(name, interval, step, () -> true, TIME_LIMIT_DEFAULT, false, () -> {});
    }

    /** Steps start only on the Raft leader. One that has started may outlast the leadership. */
    public Task onLeader(BooleanSupplier isLeader) {
        return withMayRun(isLeader);
    }

    /** For steps that copy data, and so may take hours. */
    public Task withoutTimeLimit() {
        return withTimeLimit(Duration.ofNanos(Long.MAX_VALUE));
    }

    /** For steps that may hang in a file system, or must not wait for a carrier thread. */
    public Task onPlatformThread() {
        return withNeedsPlatformThread(true);
    }

    /** Restarts the time limit of the step that calls it. Does nothing outside a step. */
    public static void noteProgress() {
        Supervisor.noteProgress();
    }
}
