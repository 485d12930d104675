package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.volume.MemoryBudget;
import java.util.ArrayDeque;

/**
 * Memory for data of one connection's commands, of its own and of the node's. Who asks for more
 * than there is waits its turn; queues bound how many do. Owned by the connection's shard.
 *
 * <p>Data in a capsule cannot wait, so it may overdraw. Then the socket is not read while any of
 * the connection's I/O is under way. Without such I/O it is read, since nothing else would end the
 * pause: the memory may belong to writes whose data is further back in the stream.
 */
final class Credit {
    /** Others give memory back without a word; so it is asked for again after this. */
    private static final long AGAIN_NANOS = 5_000_000;

    private record Waiting(Command command, int bytes, Runnable next) {}

    private final long bytesMax;
    private final MemoryBudget.Share memory;
    private final Effects effects;
    private final Shard shard;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    private long used;
    private boolean isAsking;
    private int running;
    private boolean isOverdrawn;
    private boolean isPaused;

    Credit(long bytesMax, MemoryBudget.Share memory, Effects effects, Shard shard) {
        this.bytesMax = bytesMax;
        this.memory = memory;
        this.effects = effects;
        this.shard = shard;
    }

    /** Takes it only if it is there at once. */
    private boolean tryTake(int bytes) {
        // one command always fits, however large
        boolean fits = effects.isWritable() && (used == 0 || used + bytes <= bytesMax);
        if (!fits || !memory.tryTake(bytes)) {
            return false;
        }
        used += bytes;
        return true;
    }

    /** Takes it for data that is arriving now. */
    void takeAnyway(int bytes) {
        if (!tryTake(bytes)) {
            memory.take(bytes);
            used += bytes;
            isOverdrawn = true;
        }
    }

    /** An I/O begins; it ends without anything further from the host. */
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

    /** Takes it, now or when it is there, and runs {@code next} then. */
    void take(Command command, int bytes, Runnable next) {
        if (waiting.isEmpty() && tryTake(bytes)) {
            command.credited(bytes);
            next.run();
        } else {
            waiting.add(new Waiting(command, bytes, next));
            askAgain();
        }
    }

    void giveBack(int bytes) {
        used -= bytes;
        memory.giveBack(bytes);
        pace();
        admit();
    }

    /** Lets in whom there is credit for. */
    void admit() {
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.command.isOver()) {
                waiting.remove();
            } else if (tryTake(first.bytes)) {
                waiting.remove();
                first.command.credited(first.bytes);
                first.next.run();
            } else {
                askAgain();
                return;
            }
        }
    }

    private void askAgain() {
        if (!isAsking) {
            isAsking = true;
            shard.schedule(
                    AGAIN_NANOS,
                    () -> {
                        isAsking = false;
                        admit();
                    });
        }
    }
}
