package io.ashlar.chunkstore;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets one observer time single writes of a device, at no cost to the others. Thread-safe. */
public final class WriteSampler {
    private final AtomicReference<@Nullable Supplier<Runnable>> next = new AtomicReference<>();

    /**
     * Observes the next write only.
     *
     * @param onSubmit called by the thread that submits the write; its result runs on completion
     */
    public void sampleNext(Supplier<Runnable> onSubmit) {
        next.set(onSubmit);
    }

    /** Called by the device before it queues a write. Returns the callback to use for it. */
    public Consumer<WriteResult> wrap(Consumer<WriteResult> done) {
        Supplier<Runnable> observer = next.get() == null ? null : next.getAndSet(null);
        if (observer == null) {
            return done;
        }
        Runnable onComplete = observer.get();
        return result -> {
            onComplete.run();
            done.accept(result);
        };
    }
}
