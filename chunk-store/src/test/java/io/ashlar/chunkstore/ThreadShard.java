package io.ashlar.chunkstore;

import io.ashlar.common.Shard;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An event loop on a thread of its own. */
final class ThreadShard implements Shard, AutoCloseable {
    private volatile Thread thread;
    private final ScheduledExecutorService loop =
            Executors.newSingleThreadScheduledExecutor(task -> thread = new Thread(task));

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        Future<?> future = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public void close() {
        loop.close();
    }
}
