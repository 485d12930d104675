package io.ashlar.control.mirrors;

import io.ashlar.common.NodeId;
import io.ashlar.control.core.LocalNode;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.NodeRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's share of the mirrors. Each goes to one of the live nodes by rendezvous hashing.
 * Nodes may disagree about that: two workers of a mirror are safe, only slower.
 */
public final class MirrorWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorWorkers.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ALIVE = Duration.ofSeconds(5);

    private final MirrorServices services;
    private final LocalNode local;
    private final Map<UUID, Thread> workers = new HashMap<>();

    public MirrorWorkers(MirrorServices services, LocalNode local) {
        this.services = services;
        this.local = local;
    }

    public AutoCloseable start() {
        return Thread.ofVirtual().name("mirrors").start(this::run)::interrupt;
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(PERIOD);
                reassign();
            }
        } catch (InterruptedException _) {
            assign(Set.of());
        }
    }

    private void reassign() {
        try {
            assign(ownMirrors());
        } catch (RuntimeException | Error e) {
            LOG.error("cannot assign the mirrors to this node's workers", e);
        }
    }

    private Set<UUID> ownMirrors() {
        ControlState state = services.control().newest();
        if (state.mirrors().all().isEmpty() || !local.isReady()) {
            return Set.of();
        }
        List<NodeId> alive =
                state.nodes().values().stream()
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

    private void assign(Set<UUID> own) {
        workers.forEach((id, thread) -> {
            if (!own.contains(id)) {
                thread.interrupt();
            }
        });
        workers.values().removeIf(thread -> !thread.isAlive());
        own.forEach(id ->
                workers.computeIfAbsent(
                        id,
                        _ ->
                                Thread.ofVirtual()
                                        .name("mirror")
                                        .start(
                                                new MirrorWorker(
                                                        services,
                                                        id,
                                                        services.control().env().clock(),
                                                        services.control().env().wallClock()))));
    }
}
