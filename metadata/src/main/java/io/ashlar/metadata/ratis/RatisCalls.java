package io.ashlar.metadata.ratis;

import io.ashlar.metadata.engine.EngineException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps callers and Ratis off each other's threads. The asynchronous methods of Ratis block, and it
 * completes futures while it holds locks, so a callback that called back into it could deadlock.
 * One thread makes all calls and another delivers all results. Thread-safe, and never blocks.
 */
final class RatisCalls implements AutoCloseable {
    private final ThreadPoolExecutor calls = singleThread("metadata-calls");
    private final ThreadPoolExecutor results = singleThread("metadata-results");

    /** Starts an operation in Ratis; may block. */
    interface Call<T> {
        CompletableFuture<T> start() throws IOException;
    }

    RatisCalls() {
        // After close no call reaches Ratis, so a late result may run on any thread.
        results.setRejectedExecutionHandler((task, _) -> task.run());
    }

    private static ThreadPoolExecutor singleThread(String name) {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name).factory());
    }

    /**
     * Queues a call. The result fails only with {@link EngineException}. A call that times out
     * leaves the queue, which bounds the queue while Ratis is stuck.
     */
    <T> CompletableFuture<T> submit(Call<T> call, Duration timeout) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> start(call, answer);
        answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (value, error) -> {
                            if (error == null) {
                                result.complete(value);
                            } else {
                                calls.remove(task);
                                result.completeExceptionally(RatisEngine.failure(null, error));
                            }
                        },
                        results);
        try {
            calls.execute(task);
        } catch (RejectedExecutionException _) {
            answer.completeExceptionally(new EngineException("the engine is closed"));
        }
        return result;
    }

    private static <T> void start(Call<T> call, CompletableFuture<T> answer) {
        try {
            call.start()
                    .whenComplete((value, error) -> {
                        if (error == null) {
                            answer.complete(value);
                        } else {
                            answer.completeExceptionally(error);
                        }
                    });
        } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    /** Runs {@code pong} once both threads have finished what is queued now. */
    void ping(Runnable pong) {
        calls.execute(() -> results.execute(pong));
    }

    @Override
    public void close() {
        calls.shutdown();
        results.shutdown();
    }
}
