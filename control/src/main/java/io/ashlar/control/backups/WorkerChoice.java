package io.ashlar.control.backups;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses the node for a policy's task. */
final class WorkerChoice {
    /** A backup holds about 120 MiB of heap. */
    private static final int TASKS_PER_NODE_MAX = 4;

    /** Lower, so that a repository that hangs leaves room for the others. */
    private static final int TASKS_PER_NODE_AND_REPOSITORY_MAX = 2;

    private WorkerChoice() {}

    /**
     * After a failure, the next node by id, since only some may reach the repository. Otherwise the
     * least busy one. Empty if all are busy.
     */
    static Optional<ProcessId> of(
            ControlState state, BackupPolicy policy, Predicate<ProcessId> isReachable) {
        Map<ProcessId, Integer> tasks = new HashMap<>();
        Map<ProcessId, Integer> ofRepository = new HashMap<>();
        for (BackupPolicy other : state.backups().policies().values()) {
            other.status()
                    .task()
                    .filter(task -> !task.isFailed() && !other.name().equals(policy.name()))
                    .ifPresent(task -> {
                        tasks.merge(task.worker(), 1, Integer::sum);
                        if (other.settings().repository().equals(policy.settings().repository())) {
                            ofRepository.merge(task.worker(), 1, Integer::sum);
                        }
                    });
        }
        Optional<NodeId> failed =
                policy.status()
                        .task()
                        .filter(BackupTask::isFailed)
                        .map(task -> task.worker().node());
        Comparator<NodeRecord> order =
                failed.isPresent()
                        ? Comparator.comparing(node -> node.id().compareTo(failed.get()) <= 0)
                        : Comparator.comparing(node -> tasks.getOrDefault(node.process(), 0));
        return state.servers().stream()
                .filter(node -> isReachable.test(node.process()))
                .filter(node -> tasks.getOrDefault(node.process(), 0) < TASKS_PER_NODE_MAX)
                .filter(node ->
                        ofRepository.getOrDefault(node.process(), 0)
                                < TASKS_PER_NODE_AND_REPOSITORY_MAX)
                .min(
                        Comparator.comparing((NodeRecord node) ->
                                        node.adminState() != NodeRecord.AdminState.ACTIVE
                                                || node.isInMaintenance())
                                .thenComparing(order)
                                .thenComparing(NodeRecord::id))
                .map(NodeRecord::process);
    }
}
