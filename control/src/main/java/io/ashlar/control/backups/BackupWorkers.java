package io.ashlar.control.backups;

import io.ashlar.common.ProcessId;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.BackupPolicy;
import io.ashlar.metadata.state.ControlState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Runs each task that is assigned to this process on a thread, and interrupts it when that ends.
 * Thread-safe.
 */
public final class BackupWorkers implements AutoCloseable {
    private final ProcessId self;
    private final MetadataClient metadata;
    private final WorkerContext context;
    private final Map<Assignment, Thread> threads = new HashMap<>();
    private boolean isClosed;

    public BackupWorkers(
            ProcessId self,
            MetadataClient metadata,
            Repositories repositories,
            SnapshotContents contents,
            Environment env) {
        this.self = self;
        this.metadata = metadata;
        this.context = WorkerContext.of(repositories, contents, env);
    }

    /** Does not block. */
    public synchronized void onState(ControlState state) {
        Set<Assignment> assigned = new HashSet<>();
        for (BackupPolicy policy : state.backups().policies().values()) {
            policy.status()
                    .task()
                    .filter(task -> task.worker().equals(self) && !task.isFailed() && !isClosed)
                    .ifPresent(task ->
                            assigned.add(
                                    new Assignment(
                                            metadata, policy.name(), task.id(), task.kind())));
        }
        threads.entrySet()
                .removeIf(each -> {
                    boolean isOver = !assigned.contains(each.getKey());
                    if (isOver) {
                        each.getValue().interrupt();
                    }
                    return isOver;
                });
        for (Assignment assignment : assigned) {
            threads.computeIfAbsent(
                    assignment,
                    _ -> {
                        Thread thread =
                                Repositories.threads("backup")
                                        .newThread(new BackupWorker(assignment, context));
                        thread.start();
                        return thread;
                    });
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        threads.values().forEach(Thread::interrupt);
    }
}
