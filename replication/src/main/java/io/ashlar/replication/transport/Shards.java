package io.ashlar.replication.transport;

import io.ashlar.common.Check;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A fixed set of shards, each with its own event loop and thread. A node's components and its
 * sockets may share a shard, which avoids thread handoffs between them.
 */
public final class Shards implements AutoCloseable {
    private final EventLoopGroup loops;
    private final List<EventLoopShard> shards;

    private Shards(EventLoopGroup loops, List<EventLoopShard> shards) {
        this.loops = loops;
        this.shards = List.copyOf(shards);
    }

    /** Creates shards on which an uncaught exception halts the process. */
    public static Shards create(int count, String namePrefix) {
        return create(count, namePrefix, EventLoopShard::haltOnBug);
    }

    /**
     * Creates shards on threads named {@code namePrefix-0}, {@code namePrefix-1} and so on.
     *
     * @param onBug receives a task's exception, on the shard
     */
    public static Shards create(int count, String namePrefix, Consumer<Throwable> onBug) {
        Check.argument(count > 0, "%s shards", count);
        EventLoopGroup loops = EventLoops.create(count, namePrefix);
        List<EventLoopShard> shards = new ArrayList<>(count);
        for (EventExecutor loop : loops) {
            loop.execute(
                    () -> {}); // starts the thread now, so that thread names follow shard order
            shards.add(new EventLoopShard((EventLoop) loop, onBug));
        }
        return new Shards(loops, shards);
    }

    public EventLoopShard get(int index) {
        return shards.get(index);
    }

    /** Returns all shards in index order. */
    public List<EventLoopShard> all() {
        return shards;
    }

    /** Returns the loops, for sockets that any of them may serve. */
    public EventLoopGroup loops() {
        return loops;
    }

    /** Returns the server channel type for these loops. */
    public Class<? extends ServerChannel> listenerType() {
        return EventLoops.listenerType();
    }

    /**
     * Runs the queued tasks, then stops the threads. Pending timers are dropped. Close all
     * producers of tasks first, since later tasks are rejected with an exception. Must not be
     * called on a shard.
     */
    @Override
    public void close() {
        for (EventLoopShard shard : shards) {
            Check.argument(!shard.isCurrent(), "a shard cannot end itself");
        }
        EventLoops.shutdown(loops);
    }
}
