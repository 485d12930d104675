package io.ashlar.replication.group.shared;

import io.ashlar.common.Shard;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Limits how many groups use a resource at a time, for background work that starts in all groups at
 * once. Thread-safe.
 *
 * @param <K> identifies the resource
 */
public final class Turns<K> {
    private record Waiter(Shard shard, Runnable task) {}

    private static final class Line {
        final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
        int running;
    }

    private final int runningMax;
    private final Map<K, Line> lines = new HashMap<>();

    public Turns(int runningMax) {
        this.runningMax = runningMax;
    }

    /** Runs the task on the shard when it is its turn. It must then call {@link #release} once. */
    public synchronized void acquire(K resource, Shard shard, Runnable task) {
        Line line = lines.computeIfAbsent(resource, _ -> new Line());
        if (line.running < runningMax) {
            line.running++;
            shard.execute(task);
        } else {
            line.waiting.add(new Waiter(shard, task));
        }
    }

    public synchronized void release(K resource) {
        Line line = Objects.requireNonNull(lines.get(resource));
        Waiter next = line.waiting.poll();
        if (next != null) {
            next.shard().execute(next.task());
        } else if (--line.running == 0) {
            lines.remove(resource);
        }
    }
}
