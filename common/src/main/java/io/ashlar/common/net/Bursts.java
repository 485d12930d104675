package io.ashlar.common.net;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.ArrayDeque;

/** Implements {@link io.ashlar.common.Shard#afterBurst} for one of Netty's event loops. */
public final class Bursts {
    /**
     * How often the end of a burst goes to the back of the loop's queue. The output that one read
     * or one commit causes comes from chains of up to this many tasks.
     */
    private static final int DEFERRALS_MAX = 6;

    private static final FastThreadLocal<Bursts> OF_LOOP = new FastThreadLocal<>();

    private final SingleThreadEventExecutor loop;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final Runnable endIfIdle = this::endIfIdle;
    private boolean isQueued;
    private int deferrals;

    private Bursts(SingleThreadEventExecutor loop) {
        this.loop = loop;
    }

    /** Runs a task at the end of the loop's current burst. Called on that loop. */
    public static void runAfter(EventExecutor loop, Runnable task) {
        if (!(loop instanceof SingleThreadEventExecutor single) || !loop.inEventLoop()) {
            loop.execute(task);
            return;
        }
        Bursts bursts = OF_LOOP.getIfExists();
        if (bursts == null) {
            bursts = new Bursts(single);
            OF_LOOP.set(bursts);
        }
        bursts.schedule();
        bursts.tasks.add(task);
    }

    private void schedule() {
        if (!isQueued) {
            loop.execute(endIfIdle);
            isQueued = true;
        }
    }

    private void endIfIdle() {
        isQueued = false;
        if (loop.pendingTasks() > 0 && deferrals < DEFERRALS_MAX && !loop.isShuttingDown()) {
            deferrals++;
            schedule();
            return;
        }
        deferrals = 0;
        try {
            for (int left = tasks.size(); left > 0; left--) {
                tasks.remove().run();
            }
        } finally {
            if (!tasks.isEmpty()) {
                schedule(); // after an exception
            }
        }
    }
}
