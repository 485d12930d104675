package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.rocks.db.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits consecutive callbacks for one executor as one task, so that an event loop wakes once and
 * sends their responses together. Not thread-safe. Never throws.
 */
final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    private final Failure failure;
    private @Nullable Executor executor;
    private List<Runnable> collected = new ArrayList<>();

    Callbacks(Failure failure) {
        this.failure = failure;
    }

    @SuppressWarnings("ReferenceEquality") // executors have no other equality
    void add(Executor target, Runnable callback) {
        if (target != executor) {
            flush();
            executor = target;
        }
        collected.add(callback);
    }

    void flush() {
        Executor target = executor;
        if (target == null) {
            return;
        }
        List<Runnable> callbacks = collected;
        collected = new ArrayList<>();
        executor = null;
        try {
            target.execute(() -> runAll(callbacks, 0));
        } catch (RejectedExecutionException e) {
            LOG.debug("{} results have no receiver any more", callbacks.size());
        } catch (RuntimeException | Error e) {
            // From a direct executor. This thread must survive, since others wait for it.
            failure.set("a callback failed: " + e, e);
        }
    }

    /** An exception from one callback does not prevent the others from running. */
    private static void runAll(List<Runnable> callbacks, int from) {
        int next = from;
        try {
            while (next < callbacks.size()) {
                callbacks.get(next++).run();
            }
        } finally {
            if (next < callbacks.size()) {
                runAll(callbacks, next);
            }
        }
    }
}
