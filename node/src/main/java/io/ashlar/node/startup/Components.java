package io.ashlar.node.startup;

import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.node.exit.OperatorException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The started components of a node. They stop in reverse order. Not thread-safe. */
final class Components implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Components.class);

    final BootTimeClock clock = new BootTimeClock();
    final Environment env = Environment.system(clock::nanos);
    final TaskRunner tasks = new TaskRunner(env.clock());

    /** Most recent first. */
    private final Deque<Step> started = new ArrayDeque<>();

    private record Step(String name, AutoCloseable undo) {}

    <T extends AutoCloseable> T opened(String name, T part) {
        started.push(new Step(name, part));
        return part;
    }

    void run(Task task) {
        opened(task.name(), tasks.start(task));
    }

    /** Starts a component that listens; it reports a port that it cannot bind, with the remedy. */
    <T extends AutoCloseable> T listening(String name, Supplier<T> start) {
        try {
            return opened(name, start.get());
        } catch (IllegalStateException e) {
            throw OperatorException.start(e);
        }
    }

    /** A failure to stop one component does not keep the others from stopping. */
    @Override
    public void close() {
        long begun = clock.nanos();
        for (Step step = started.poll(); step != null; step = started.poll()) {
            try {
                step.undo().close();
            } catch (Exception e) {
                LOG.warn("{} failed to stop: {}", step.name(), e.toString());
            }
        }
        LOG.info("stopped within {}", Duration.ofNanos(clock.nanos() - begun));
    }
}
