package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.volume.MemoryBudget;
import java.util.ArrayDeque;

/**
 * Limits the memory for one connection's command data, against both the connection's and the node's
 * budget. Requests that do not fit wait in FIFO order; the queue size bounds their number. Owned by
 * the connection's shard.
 *
 * <p>In-capsule data cannot wait, so it may overdraw the budget. Reading then pauses while the
 * connection has I/O in flight. Without such I/O reading continues, since nothing else would end
 * the pause: the memory may belong to writes whose data is later in the stream.
 */
final class Credit {
    /** Retry interval: other connections release memory without notifying this one. */
    private static final long RETRY_NANOS = 5_000_000;

    private record Waiting(Command command, int bytes, Runnable next) {}

    private final long bytesMax;
    private final MemoryBudget.Share memory;
    private final Effects effects;
    private final Shard shard;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    private long used;
    private boolean isRetryScheduled;
    private int running;
    private boolean isOverdrawn;
    private boolean isPaused;

    Credit(long bytesMax, MemoryBudget.Share memory, Effects effects, Shard shard) {
        this.bytesMax = bytesMax;
        this.memory = memory;
        this.effects = effects;
        this.shard = shard;
    }

    /** Acquires memory only if it is available immediately. */
    private boolean tryTake(int bytes) {
        // one command always fits, however large
        boolean fits = effects.isWritable() && (used == 0 || used + bytes <= bytesMax);
        if (!fits || !memory.tryTake(bytes)) {
            return false;
        }
        used += bytes;
        return true;
    }

    /** Acquires memory for data that is already arriving, overdrawing if necessary. */
    void takeAnyway(int bytes) {
        if (!tryTake(bytes)) {
            memory.take(bytes);
            used += bytes;
            isOverdrawn = true;
        }
    }

    /** An I/O has started; it will complete without further input from the host. */
    void onStarted() {
        running++;
        pace();
    }

    void onFinished() {
        running--;
        pace();
    }

    private void pace() {
        isOverdrawn = isOverdrawn && (used > bytesMax || memory.isOverdrawn());
        boolean pauses = isOverdrawn && running > 0;
        if (pauses != isPaused) {
            isPaused = pauses;
            effects.pauseReading(pauses);
        }
    }

    /** Acquires memory, waiting if necessary, and then runs {@code next}. */
    void take(Command command, int bytes, Runnable next) {
        if (waiting.isEmpty() && tryTake(bytes)) {
            command.credited(bytes);
            next.run();
        } else {
            waiting.add(new Waiting(command, bytes, next));
            scheduleRetry();
        }
    }

    void release(int bytes) {
        used -= bytes;
        memory.release(bytes);
        pace();
        admit();
    }

    /** Admits waiting commands while memory is available. */
    void admit() {
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.command.isOver()) {
                waiting.remove();
            } else if (tryTake(first.bytes)) {
                waiting.remove();
                first.command.credited(first.bytes);
                first.next.run();
            } else {
                scheduleRetry();
                return;
            }
        }
    }

    private void scheduleRetry() {
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            shard.schedule(
                    RETRY_NANOS,
                    () -> {
                        isRetryScheduled = false;
                        admit();
                    });
        }
    }
}
