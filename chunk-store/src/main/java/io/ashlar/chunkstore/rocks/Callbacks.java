package io.ashlar.chunkstore.rocks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands consecutive callbacks of one executor over as one task. An event loop then wakes once, and
 * sends their answers together. For one thread. Never throws.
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
            // Of an executor that runs callbacks on this thread, which others wait for.
            failure.set("a callback failed: " + e, e);
        }
    }

    /** One that throws does not keep the others from running. */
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
