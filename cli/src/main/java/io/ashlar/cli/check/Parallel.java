package io.ashlar.cli.check;

import io.ashlar.cli.common.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Runs work that blocks, and has deadlines of its own, with a thread for each item. */
final class Parallel {
    private Parallel() {}

    static <T, R> List<R> map(List<T> items, Function<T, R> work) {
        List<Callable<R>> tasks =
                items.stream().<Callable<R>>map(item -> () -> work.apply(item)).toList();
        try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            List<R> results = new ArrayList<>();
            for (Future<R> result : threads.invokeAll(tasks)) {
                results.add(result.get());
            }
            return results;
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
