package io.ashlar.node.recovery;

import io.ashlar.common.ProcessId;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.exit.OperatorException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node whose cluster was recovered without it (docs/dev/protocol.md, "Generations"). It
 * could form a majority with other such nodes, and serve old data.
 */
public final class GenerationGuard {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationGuard.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    private static final int QUERY_ATTEMPTS = 4;

    private final MetadataFiles files;
    private final ControlPlaneRepair repair;
    private final Set<Voter> peers = new LinkedHashSet<>();

    /** Asks the founder of a recovery, the configured voters, and the nodes of the known state. */
    GenerationGuard(
            MetadataFiles files,
            ControlPlaneRepair repair,
            MetadataConfig config,
            ControlState known) {
        this.files = files;
        this.repair = repair;
        files.superseded().flatMap(MetadataFiles.Successor::founder).ifPresent(peers::add);
        peers.addAll(config.voters());
        known.nodes().forEach((id, node) -> peers.add(new Voter(id, node.addresses().raft())));
        peers.removeIf(peer -> peer.node().equals(config.node()));
    }

    /** On a busy machine, loading the Raft client can take longer than a query may. */
    NavigableMap<Long, List<Voter>> askPeers() {
        NavigableMap<Long, List<Voter>> answers = repair.generationsOf(peers);
        for (int attempt = 1; attempt < QUERY_ATTEMPTS && answers.isEmpty(); attempt++) {
            answers = repair.generationsOf(peers);
        }
        return answers;
    }

    /**
     * Whether a node of a later generation runs. That is recorded, so that this node never starts
     * in its own again.
     *
     * @param answers the nodes that run, by generation
     */
    boolean isSuperseded(long own, NavigableMap<Long, List<Voter>> answers) {
        Map.Entry<Long, List<Voter>> newest = answers.lastEntry();
        if (newest == null || newest.getKey() <= own) {
            return false;
        }
        try {
            if (files.superseded()
                    .filter(known -> known.generation() >= newest.getKey())
                    .isEmpty()) {
                files.supersede(newest.getKey(), newest.getValue().getFirst());
            }
        } catch (OperatorException e) {
            LOG.warn("{}", e.getMessage());
        }
        return true;
    }

    /**
     * Keeps polling unreachable nodes, because this one may have been partitioned from them.
     *
     * @param fatal must end the process at once
     */
    public Task task(
            MetadataClient metadata,
            long own,
            Predicate<ProcessId> isReachable,
            Consumer<String> fatal) {
        Task.Work poll =
                () -> {
                    Set<Voter> unreachable = unreachable(metadata, isReachable);
                    if (!unreachable.isEmpty()
                            && isSuperseded(own, repair.generationsOf(unreachable))) {
                        fatal.accept(
                                "the cluster was recovered without this node, which rejoins it at its next start");
                    }
                };
        return Task.every("generation check", POLL_INTERVAL, poll).onPlatformThread();
    }

    /** Without a leader, the view of a node that has just started may have no nodes. */
    private Set<Voter> unreachable(MetadataClient metadata, Predicate<ProcessId> isReachable) {
        Set<Voter> unreachable = new LinkedHashSet<>(metadata.isInTouch() ? List.of() : peers);
        for (NodeRecord node : metadata.state().nodes().values()) {
            if (!isReachable.test(node.process())) {
                unreachable.add(new Voter(node.id(), node.addresses().raft()));
            }
        }
        return unreachable;
    }
}
