package io.ashlar.control.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks on real threads: they survive exceptions, and stop when they are cancelled. */
@Timeout(60)
final class TaskRunnerTest {
    private final TaskRunner runner = new TaskRunner(System::nanoTime);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void aTaskThatRunsOnceIsRepeatedUntilItDoesNotThrow() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Task task =
                Task.once(
                        "backup",
                        () -> {
                            if (attempts.incrementAndGet() == 1) {
                                throw new IllegalStateException("a bug");
                            }
                        });
        try (var _ = runner.start(task.withCleanup(() -> events.add("ended")))) {
            assertThat(events.take()).isEqualTo("ended");
        }
        assertThat(attempts).hasValue(2);
    }

    @Test
    void aSetRunsOneTaskPerKeyAndCancelsOneThatSwallowsItsInterrupt() throws Exception {
        TaskSet<String> set =
                new TaskSet<>(
                        runner,
                        key ->
                                Task.paced(key, () -> blockUntilInterrupted(key))
                                        .withCleanup(() -> events.add("stop " + key)));
        set.assign(Set.of("a"));
        assertThat(events.take()).isEqualTo("start a");
        set.assign(Set.of("a", "b"));
        assertThat(events.take()).isEqualTo("start b");
        set.assign(Set.of("b"));
        assertThat(events.take()).isEqualTo("stop a");

        set.close();
        assertThat(events.take()).isEqualTo("stop b");
        assertThat(events).isEmpty();
    }

    private Duration blockUntilInterrupted(String key) {
        events.add("start " + key);
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException _) {
            // Swallowed, as a library might.
        }
        return Duration.ZERO;
    }
}
