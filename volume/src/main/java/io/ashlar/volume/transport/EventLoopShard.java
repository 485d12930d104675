package io.ashlar.volume.transport;

import io.ashlar.common.Shard;
import io.ashlar.common.net.Bursts;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A Netty event loop as a {@link Shard}. */
public record EventLoopShard(EventLoop loop) implements Shard {
    @Override
    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    /**
     * Drops the task if the loop has stopped, since loops that call each other stop in any order.
     */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!loop.isShuttingDown()) {
                throw e;
            }
        }
    }

    @Override
    public void afterBurst(Runnable task) {
        Bursts.runAfter(loop, task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        ScheduledFuture<?> scheduled = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /**
     * Moves a channel to this event loop, and reads nothing from it until {@code onMoved} has run
     * here. Runs {@code onLost} instead if the channel closes during the move.
     */
    public void adopt(Channel channel, Runnable onMoved, Runnable onLost) {
        channel.config().setAutoRead(false);
        channel.deregister()
                .addListener(_ ->
                        loop.register(channel)
                                .addListener(registered -> {
                                    if (registered.isSuccess() && channel.isOpen()) {
                                        onMoved.run();
                                        channel.config().setAutoRead(true);
                                    } else {
                                        onLost.run();
                                    }
                                }));
    }
}
