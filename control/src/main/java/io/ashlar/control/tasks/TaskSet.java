package io.ashlar.control.tasks;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** One task for each of a changing set of keys, such as this node's mirrors. Thread-safe. */
public final class TaskSet<K> implements AutoCloseable {
    private final TaskRunner runner;
    private final Function<K, Task> tasks;
    private final Map<K, TaskRunner.Running> started = new HashMap<>();
    private boolean isClosed;

    public TaskSet(TaskRunner runner, Function<K, Task> tasks) {
        this.runner = runner;
        this.tasks = tasks;
    }

    /**
     * Starts the tasks of new keys, and cancels those of all other keys. A key that returns gets a
     * new task once its cancelled one has stopped. Does not block.
     */
    public synchronized void assign(Set<K> keys) {
        started.forEach((key, task) -> {
            if (!keys.contains(key)) {
                task.cancel();
            }
        });
        started.values().removeIf(TaskRunner.Running::hasStopped);
        if (!isClosed) {
            keys.forEach(key -> started.computeIfAbsent(key, _ -> runner.start(tasks.apply(key))));
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        assign(Set.of());
    }
}
