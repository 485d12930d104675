package io.ashlar.node.recovery;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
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
 * Stops a node whose cluster was recovered without it (docs/protocol.md, "Generations"). It could
 * form a majority with other such nodes, and serve old data.
 */
public final class GenerationGuard {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationGuard.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    private final MetadataFiles files;
    private final ControlPlaneRepair repair;
    private final List<Voter> peers;

    /**
     * @param peers the other nodes, as the configuration and the last export have them
     */
    GenerationGuard(MetadataFiles files, ControlPlaneRepair repair, Collection<Voter> peers) {
        this.peers = List.copyOf(peers);
        this.files = files;
        this.repair = repair;
    }

    /** The marker refuses the start also while the recovered nodes are down. */
    void checkMarker() {
        if (Files.exists(files.supersededMarker())) {
            throw superseded("");
        }
    }

    /**
     * @param answers the nodes that run, by generation
     * @throws OperatorException if one is of a later generation
     */
    void check(long own, NavigableMap<Long, List<Voter>> answers) {
        Map.Entry<Long, List<Voter>> newest = answers.lastEntry();
        if (newest == null || newest.getKey() <= own) {
            return;
        }
        try {
            DurableFile.write(files.supersededMarker(), new byte[0], DurableFile.PRIVATE);
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", files.supersededMarker(), Reason.of(e));
        }
        throw superseded(
                " on "
                        + RecoveryReport.time(newest.getKey())
                        + ", says node "
                        + newest.getValue().getFirst().node().value());
    }

    private static OperatorException superseded(String detail) {
        return OperatorException.start(
                "the cluster was recovered from a lost majority"
                        + detail
                        + "; this node's Raft log is from before that, so run 'ashlar node rejoin' here, and start it again");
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
                    try {
                        if (!unreachable.isEmpty()) {
                            check(own, repair.generationsOf(unreachable));
                        }
                    } catch (OperatorException e) {
                        fatal.accept(String.valueOf(e.getMessage()));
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
