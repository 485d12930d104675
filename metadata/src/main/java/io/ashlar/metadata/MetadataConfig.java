package io.ashlar.metadata;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Generation;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeCredentials;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Configuration of a node's control plane replica.
 *
 * @param node this node
 * @param clusterId the cluster; data of another one is refused
 * @param directory for log, vote and snapshots; nothing else may be in it
 * @param raftAddress where this node's engine listens, {@code host:port}; that of its entry in
 *     {@code voters} if it has one
 * @param voters of a new cluster, the same list on each of them. Later the log defines the voters.
 *     A node that is not among them starts without a vote and waits to be added
 * @param bootstrap whether an empty directory is that of a first voter of a new cluster. Without it
 *     a voter with an empty directory is refused, since it may have lost its vote
 * @param bootId of the host's kernel
 * @param timing see there; {@link Timing#DEFAULT} in production
 * @param halted called once, with the reason, when the engine has stopped permanently. It must end
 *     the process, which would otherwise serve an increasingly stale view
 * @param credentials for mutual TLS; empty if the cluster is open
 */
@RecordBuilder
public record MetadataConfig(
        NodeId node,
        UUID clusterId,
        Path directory,
        String raftAddress,
        List<Voter> voters,
        boolean bootstrap,
        UUID bootId,
        Timing timing,
        Consumer<String> halted,
        Optional<NodeCredentials> credentials)
        implements MetadataConfigBuilder.With {
    public MetadataConfig {
        voters = List.copyOf(voters);
    }

    /**
     * Timeouts and thresholds.
     *
     * @param electionMin lower bound of the election timeout
     * @param electionMax its upper bound
     * @param commandTimeout after which a command's outcome is unknown
     * @param snapshotEntries log entries between snapshots
     * @param keepEntries log entries kept when the log is purged after a snapshot, so that a short
     *     absence needs no snapshot transfer
     */
    public record Timing(
            Duration electionMin,
            Duration electionMax,
            Duration commandTimeout,
            long snapshotEntries,
            long keepEntries) {
        public static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(10),
                        5_000,
                        10_000);
    }

    /** A copy for a node that starts without a vote and joins through these voters. */
    public MetadataConfig joining(List<Voter> others) {
        return with().voters(others).bootstrap(false).build();
    }

    EngineConfig engine(long generation, Membership membership) {
        return new EngineConfig(
                node,
                raftAddress,
                Generation.id(clusterId, generation),
                directory,
                voters,
                bootstrap,
                bootId,
                new EngineConfig.Timing(
                        timing.electionMin(),
                        timing.electionMax(),
                        timing.snapshotEntries(),
                        timing.keepEntries()),
                halted,
                credentials.map(present -> present.tls(membership)));
    }
}
