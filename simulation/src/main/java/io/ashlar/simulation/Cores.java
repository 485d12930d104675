package io.ashlar.simulation;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Does independent work on all cores: each piece in one thread, results in the order of the pieces.
 */
public final class Cores {
    private static final int UNFINISHED_PER_THREAD = 2;

    private Cores() {}

    /**
     * Processes the pieces; the first failure in their order is thrown and cancels the rest.
     *
     * @param pieces consumed slightly ahead of the work
     */
    public static <T, R> void inOrder(
            Iterator<T> pieces, Function<T, R> work, Consumer<R> results) {
        int threads = Runtime.getRuntime().availableProcessors();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            // Finished pieces do not count, so a long one does not leave the other threads idle.
            Semaphore permits = new Semaphore(threads * UNFINISHED_PER_THREAD);
            ArrayDeque<Future<R>> submitted = new ArrayDeque<>();
            while (pieces.hasNext()) {
                T piece = pieces.next();
                permits.acquire();
                submitted.add(
                        pool.submit(() -> {
                            try {
                                return work.apply(piece);
                            } finally {
                                permits.release();
                            }
                        }));
                while (!submitted.isEmpty() && submitted.element().isDone()) {
                    results.accept(submitted.remove().get());
                }
            }
            for (Future<R> rest : submitted) {
                results.accept(rest.get());
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Error error ? error : new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
