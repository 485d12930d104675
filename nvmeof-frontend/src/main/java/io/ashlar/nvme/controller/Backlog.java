package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * A queue's commands that their volumes rejected as overloaded. NVMe has no status like SCSI's TASK
 * SET FULL that makes every host slow down, so they wait here, in order, and are submitted again
 * with their original stamps. Each volume has its own queue, so one at its QoS limit delays no
 * other. Owned by the queue's shard.
 */
final class Backlog {
    private static final long TICK_NANOS = 20_000_000;

    /** 8 s, the age after which a volume would refuse the command anyway. */
    private static final int TICKS_MAX = 400;

    private static final int BURST_MAX = 128;

    /**
     * One I/O of a command.
     *
     * @param order rises with its first submission
     * @param since the backlog's {@link #now} at that time
     */
    record Attempt(Command command, long order, long since, Runnable submit, Runnable giveUp) {}

    private static final class Line {
        final PriorityQueue<Attempt> waiting =
                new PriorityQueue<>(Comparator.comparingLong(Attempt::order));

        /** How many the next tick releases; doubles while none is rejected again. */
        int burst = 1;
    }

    private final Shard shard;
    private final Map<VolumeId, Line> lines = new HashMap<>(0);
    private long ticks;
    private long orders;
    private boolean isTicking;

    Backlog(Shard shard) {
        this.shard = shard;
    }

    long nextOrder() {
        return ++orders;
    }

    /** Advances only while something waits. */
    long now() {
        return ticks;
    }

    /** Whether the volume has a backlog, which a new command must join. */
    boolean hasLine(VolumeId volume) {
        return !lines.isEmpty() && lines.containsKey(volume);
    }

    /** The volume rejected the command as overloaded. */
    void onOverloaded(VolumeId volume, Attempt attempt) {
        add(volume, attempt).burst = 1;
    }

    /** Queues a new command behind the waiting ones. */
    void append(VolumeId volume, Attempt attempt) {
        add(volume, attempt);
    }

    private Line add(VolumeId volume, Attempt attempt) {
        Line line = lines.computeIfAbsent(volume, _ -> new Line());
        line.waiting.add(attempt);
        if (!isTicking) {
            isTicking = true;
            shard.schedule(TICK_NANOS, this::tick);
        }
        return line;
    }

    /** A command has completed, so one waiting command can be submitted. */
    void onCompleted(VolumeId volume) {
        if (hasLine(volume)) {
            release(volume, 1);
        }
    }

    private void tick() {
        ticks++;
        for (var entry : List.copyOf(lines.entrySet())) {
            Line line = entry.getValue();
            int count = line.burst;
            line.burst = Math.min(2 * count, BURST_MAX);
            release(entry.getKey(), count);
        }
        isTicking = !lines.isEmpty();
        if (isTicking) {
            shard.schedule(TICK_NANOS, this::tick);
        }
    }

    private void release(VolumeId volume, int count) {
        Line line = lines.get(volume);
        int left = count;
        while (line != null && left > 0 && !line.waiting.isEmpty()) {
            Attempt first = line.waiting.remove();
            if (first.command.isOver()) {
                continue;
            }
            if (ticks - first.since > TICKS_MAX) {
                first.giveUp.run();
            } else {
                left--;
                first.submit.run();
            }
        }
        if (line != null && line.waiting.isEmpty()) {
            lines.remove(volume, line);
        }
    }
}
