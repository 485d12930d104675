package io.ashlar.common;

import java.util.concurrent.Executor;

/**
 * The one thread, or one queue of a simulation, that owns some state for life. Its tasks never
 * overlap and run in the order of {@link #execute}.
 */
public interface Shard extends Executor {
    /**
     * Whether the caller runs on this shard. Methods of owned objects begin with {@code assert
     * shard.isCurrent()}.
     */
    boolean isCurrent();

    /**
     * Runs {@code task} on this shard once {@code delayNanos} have passed. The result cancels it;
     * cancelling twice, or after it ran, does nothing.
     */
    Cancellable schedule(long delayNanos, Runnable task);

    /**
     * Runs {@code task} immediately if the caller is on this shard, and otherwise queues it. The
     * tasks of one caller run in order either way.
     */
    default void runOrExecute(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /**
     * Runs {@code task} after the queued tasks and those that they cause, so that their output can
     * share one system call. It never waits for input or a timer. Called on this shard.
     */
    default void afterBurst(Runnable task) {
        execute(task);
    }

    /** Cancels a scheduled task. */
    interface Cancellable {
        void cancel();
    }
}
