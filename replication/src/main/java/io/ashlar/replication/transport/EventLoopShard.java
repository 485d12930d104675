package io.ashlar.replication.transport;

import io.ashlar.common.Check;
import io.ashlar.common.Shard;
import io.ashlar.common.net.Bursts;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production shard, backed by a Netty event loop. An exception from a task is a bug and goes to
 * the given handler, since the loop itself would only log it and continue.
 */
public final class EventLoopShard implements Shard {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoopShard.class);

    private final EventLoop loop;
    private final Consumer<Throwable> onBug;

    /**
     * @param loop a single-threaded loop, which its creator shuts down
     * @param onBug receives a task's exception, on the shard
     */
    public EventLoopShard(EventLoop loop, Consumer<Throwable> onBug) {
        this.loop = loop;
        this.onBug = onBug;
    }

    /**
     * The production handler. State left by a half-completed task cannot be trusted, so the process
     * halts if {@link Check#haltOnViolation} is set.
     */
    public static void haltOnBug(Throwable bug) {
        LOG.error("uncaught exception on {}", Thread.currentThread().getName(), bug);
        Check.invariant(false, "uncaught exception: %s", bug);
    }

    /** Returns the loop, for this shard's channels. */
    public EventLoop eventLoop() {
        return loop;
    }

    /**
     * {@inheritDoc}
     *
     * @throws java.util.concurrent.RejectedExecutionException once the shard was shut down
     */
    @Override
    public void execute(Runnable task) {
        loop.execute(new Guarded(task));
    }

    @Override
    public void afterBurst(Runnable task) {
        Bursts.runAfter(loop, new Guarded(task));
    }

    /** Runs a task immediately. For handlers that are called on the loop. */
    void runNow(Runnable task) {
        new Guarded(task).run();
    }

    @Override
    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        ScheduledFuture<?> future =
                loop.schedule(new Guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    private final class Guarded implements Runnable {
        private final Runnable task;

        Guarded(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                task.run();
            } catch (Throwable bug) {
                onBug.accept(bug);
            }
        }
    }
}
