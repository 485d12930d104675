package io.ashlar.replication.group.shared;

import io.ashlar.common.DeviceId;
import io.ashlar.common.Shard;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how many groups copy blocks for a merge on each device at a time. The deletion of a
 * snapshot starts merges in all groups at once. Thread-safe.
 */
public final class MergeTurns {
    private static final int PER_DEVICE_MAX = 2;

    private record Waiter(Shard shard, Runnable task) {}

    private static final class Line {
        final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
        int running;
    }

    private final Map<DeviceId, Line> lines = new HashMap<>();

    /** Runs the task on the shard when it is its turn. It must then call {@link #release} once. */
    public synchronized void acquire(DeviceId device, Shard shard, Runnable task) {
        Line line = lines.computeIfAbsent(device, _ -> new Line());
        if (line.running < PER_DEVICE_MAX) {
            line.running++;
            shard.execute(task);
        } else {
            line.waiting.add(new Waiter(shard, task));
        }
    }

    public synchronized void release(DeviceId device) {
        Line line = lines.computeIfAbsent(device, _ -> new Line());
        Waiter next = line.waiting.poll();
        if (next == null) {
            line.running--;
        } else {
            next.shard().execute(next.task());
        }
    }
}
