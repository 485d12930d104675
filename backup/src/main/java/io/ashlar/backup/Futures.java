package io.ashlar.backup;

import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for the tasks of a run. */
public final class Futures {
    private Futures() {}

    /** Returns the result, or rethrows the task's exception. An interrupt cancels the task. */
    public static <T> T await(Future<T> task) {
        try {
            return task.get();
        } catch (InterruptedException _) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        } catch (ExecutionException e) {
            throw causeOf(e);
        }
    }

    /** The task's own exception, to be rethrown. An {@link Error} is thrown here. */
    public static RuntimeException causeOf(ExecutionException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(e.getCause());
    }
}
