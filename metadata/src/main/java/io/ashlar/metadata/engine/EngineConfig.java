package io.ashlar.metadata.engine;

import io.ashlar.common.NodeId;
import io.ashlar.security.PeerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Configuration of an engine.
 *
 * @param node this node
 * @param raftAddress where it listens, {@code host:port}
 * @param clusterId names the log; nodes of another cluster are refused
 * @param directory its own; holds nothing else
 * @param voters of a new cluster; later the log defines the voters
 * @param bootstrap whether an empty directory may be formatted as that of a first voter
 * @param bootId of the host's kernel
 * @param timing timeouts and snapshot thresholds @param halted called once when the engine stops
 *     permanently; must end the process
 * @param tls empty if the cluster is open
 */
public record EngineConfig(
        NodeId node,
        String raftAddress,
        UUID clusterId,
        Path directory,
        List<Voter> voters,
        boolean bootstrap,
        UUID bootId,
        Timing timing,
        Consumer<String> halted,
        Optional<PeerTls> tls) {
    public EngineConfig {
        voters = List.copyOf(voters);
    }

    /**
     * Timeouts and thresholds.
     *
     * @param electionMin lower bound of the election timeout
     * @param electionMax its upper bound
     * @param snapshotEntries log entries between snapshots
     * @param keepEntries log entries kept before the newest snapshot, so that a short absence needs
     *     no snapshot transfer
     */
    public record Timing(
            Duration electionMin, Duration electionMax, long snapshotEntries, long keepEntries) {
        public static final Timing DEFAULT =
                new Timing(Duration.ofSeconds(1), Duration.ofSeconds(2), 5_000, 10_000);
    }
}
