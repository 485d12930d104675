package io.ashlar.control.mirrors;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.control.tasks.Task;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.control.tasks.TaskSet;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.state.ControlState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Runs this node's share of the mirrors. Each goes to one of the live nodes by rendezvous hashing.
 * Nodes may disagree about that: two workers of a mirror are safe, only slower.
 */
public record MirrorWorkers(
        MirrorServices services, ProcessId process, LocalStatus localStatus, TaskRunner tasks) {

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ALIVE = Duration.ofSeconds(5);

    public Task task() {
        TaskSet<UUID> workers = new TaskSet<>(tasks, this::worker);
        return Task.every("mirror assignment", PERIOD, () -> assign(workers))
                .withCleanup(workers::close);
    }

    private void assign(TaskSet<UUID> workers) {
        workers.assign(ownMirrors());
        services.peers().closeRemoved();
    }

    private Set<UUID> ownMirrors() {
        ControlState state = services.control().newest();
        if (state.mirrors().all().isEmpty() || !localStatus.isReady()) {
            return Set.of();
        }
        List<NodeId> alive =
                state.servers().stream()
                        .filter(node ->
                                node.process().equals(process)
                                        || localStatus.hasHeartbeat(node.process(), ALIVE))
                        .map(NodeRecord::id)
                        .toList();
        return state.mirrors().all().values().stream()
                .map(Mirror::id)
                .filter(id ->
                        alive.stream()
                                .max(Comparator.comparing(node -> score(id, node)))
                                .equals(Optional.of(process.node())))
                .collect(Collectors.toSet());
    }

    private static UUID score(UUID mirror, NodeId node) {
        return UUID.nameUUIDFromBytes(
                (mirror + "/" + node.value()).getBytes(StandardCharsets.US_ASCII));
    }

    private Task worker(UUID id) {
        Environment env = services.control().env();
        return new MirrorWorker(services, id, env.clock(), env.wallClock()).task();
    }
}
