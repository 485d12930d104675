package io.ashlar.nvme.controller;

import io.ashlar.common.Shard;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue id that a controller has given to a connection, and the controller's only way to reach
 * that connection's shard. Tasks arrive there in order, so each finds the outcome of the Connect.
 * Thread-safe.
 */
final class QueueSlot {
    private final int id;
    private final Shard shard;

    /** Null if the connection closed before its Connect was answered. Owned by the shard. */
    private @Nullable Queue queue;

    QueueSlot(int id, Shard shard) {
        this.id = id;
        this.shard = shard;
    }

    int id() {
        return id;
    }

    Shard shard() {
        return shard;
    }

    void fill(Queue connected) {
        assert shard.isCurrent();
        queue = connected;
    }

    /** Runs one of the two tasks on the queue's shard. */
    void withQueue(Consumer<Queue> task, Runnable ifNone) {
        shard.runOrExecute(() -> {
            Queue present = queue;
            if (present == null) {
                ifNone.run();
            } else {
                task.accept(present);
            }
        });
    }

    /**
     * Ends the queue and closes its connection.
     *
     * @param done runs on the queue's shard when none of its commands can take effect any more
     */
    void end(String reason, Runnable done) {
        withQueue(
                ending -> {
                    ending.end(done);
                    ending.drop(reason);
                },
                done);
    }
}
