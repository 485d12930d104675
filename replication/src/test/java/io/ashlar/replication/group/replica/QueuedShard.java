package io.ashlar.replication.group.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.Shard;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs its tasks when the test asks for it. */
public final class QueuedShard implements Shard {
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        throw new AssertionError("a replica waits for nothing but its device");
    }

    public void runOne() throws InterruptedException {
        Runnable task = tasks.poll(30, TimeUnit.SECONDS);
        assertThat(task).as("an answer of the device").isNotNull();
        task.run();
    }
}
