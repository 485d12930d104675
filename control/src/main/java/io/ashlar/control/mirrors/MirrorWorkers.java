package io.ashlar.control.mirrors;

import io.ashlar.common.NodeId;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.LocalNode;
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
public final class MirrorWorkers {

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ALIVE = Duration.ofSeconds(5);

    private final MirrorServices services;
    private final LocalNode local;
    private final TaskRunner tasks;

    public MirrorWorkers(MirrorServices services, LocalNode local, TaskRunner tasks) {
        this.tasks = tasks;
        this.services = services;
        this.local = local;
    }

    public Task task() {
        TaskSet<UUID> workers = new TaskSet<>(tasks, this::worker);
        return Task.every("mirror assignment", PERIOD, () -> workers.assign(ownMirrors()))
                .withCleanup(workers::close);
    }

    private Set<UUID> ownMirrors() {
        ControlState state = services.control().newest();
        if (state.mirrors().all().isEmpty() || !local.isReady()) {
            return Set.of();
        }
        List<NodeId> alive =
                state.servers().stream()
                        .filter(node ->
                                node.process().equals(local.self())
                                        || local.hasHeartbeat(node.process(), ALIVE))
                        .map(NodeRecord::id)
                        .toList();
        return state.mirrors().all().values().stream()
                .map(Mirror::id)
                .filter(id ->
                        alive.stream()
                                .max(Comparator.comparing(node -> score(id, node)))
                                .equals(Optional.of(local.self().node())))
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
