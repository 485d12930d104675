package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import io.ashlar.volume.memory.ConnectionCredit;
import io.ashlar.volume.memory.MemoryBudget;

/**
 * A queue's {@link ConnectionCredit}, with backpressure for in-capsule data. Owned by the
 * connection's shard.
 *
 * <p>In-capsule data cannot wait, so it may overdraw the budget. Reading then pauses while the
 * connection has I/O in flight. Without such I/O reading continues, since nothing else would end
 * the pause: the memory may belong to writes whose data is later in the stream.
 */
final class Credit {
    private final ConnectionCredit credit;
    private final Transport transport;
    private int running;
    private boolean isOverdrawn;
    private boolean isPaused;

    Credit(long bytesMax, MemoryBudget.Share memory, Transport transport, Shard shard) {
        this.credit = new ConnectionCredit(bytesMax, memory, transport.output(), shard);
        this.transport = transport;
    }

    /** Acquires memory for data that is already arriving, overdrawing if necessary. */
    void takeAnyway(Command command, int bytes) {
        if (!credit.tryTake(command, bytes)) {
            credit.overdraw(command, bytes);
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
        isOverdrawn = isOverdrawn && credit.isOverdrawn();
        boolean pauses = isOverdrawn && running > 0;
        if (pauses != isPaused) {
            isPaused = pauses;
            transport.pauseReading(pauses);
        }
    }

    /** Acquires memory, waiting if necessary, and then runs {@code next}. */
    void take(Command command, int bytes, Runnable next) {
        credit.take(command, bytes, next);
    }

    void release(int bytes) {
        credit.release(bytes);
        pace();
    }

    /** Admits waiting commands while memory is available. */
    void admit() {
        credit.admit();
    }
}
