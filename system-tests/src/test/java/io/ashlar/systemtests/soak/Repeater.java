package io.ashlar.systemtests.soak;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Repeats a step on a thread of its own, at a fixed period, until it is closed or fails. */
final class Repeater implements AutoCloseable {
    interface Step {
        void run() throws Exception;
    }

    private final FutureTask<Void> loop;
    private volatile boolean isClosed;

    Repeater(String name, Duration period, Step step) {
        loop =
                new FutureTask<>(() -> {
                    while (!isClosed) {
                        long next = System.nanoTime() + period.toNanos();
                        step.run();
                        TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
                    }
                    return null;
                });
        Thread.ofPlatform().name(name).daemon().start(loop);
    }

    /** Throws what the step has thrown. */
    void check() throws ExecutionException, InterruptedException {
        if (loop.isDone()) {
            loop.get();
        }
    }

    @Override
    public void close() throws ExecutionException, InterruptedException, TimeoutException {
        isClosed = true;
        loop.get(5, TimeUnit.MINUTES);
    }
}
