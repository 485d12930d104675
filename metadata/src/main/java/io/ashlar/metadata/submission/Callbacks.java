package io.ashlar.metadata.submission;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Delivers results to callers, whose executors may stop before the control plane does. */
final class Callbacks {
    private Callbacks() {}

    /** Drops the result if the executor has stopped. */
    static <T> Consumer<T> on(Executor executor, Consumer<T> done) {
        return result -> {
            try {
                executor.execute(() -> done.accept(result));
            } catch (RejectedExecutionException _) {
                // The caller has stopped, and needs no result.
            }
        };
    }
}
