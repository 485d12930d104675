package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Voter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.util.ProtoUtils;

/**
 * Refuses to start while another process runs as this node, as after a copy of its directories. The
 * copy would vote in the original's name and take over its registration and its streams.
 *
 * <p>The check runs before this process listens, so whatever answers as this node is another
 * process. A node that has moved finds nothing at its former address and starts.
 */
final class DuplicateCheck {
    private DuplicateCheck() {}

    /**
     * @param current the directory of Ratis's log; it need not exist
     * @throws EngineException if this node answers at another address
     */
    static void run(EngineConfig config, PeerQueries queries, Path current) {
        Set<Voter> voters = new LinkedHashSet<>(config.voters());
        voters.addAll(storedVoters(current));
        run(config, queries, voters);
    }

    /** As above, querying these nodes. */
    static void run(EngineConfig config, PeerQueries queries, Collection<Voter> voters) {
        Optional<String> original;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Optional<String>>> searches =
                    voters.stream()
                            .map(voter ->
                                    CompletableFuture.supplyAsync(
                                            () -> findOriginal(config, queries, voter), threads))
                            .toList();
            original = searches.stream().flatMap(search -> search.join().stream()).findFirst();
        }
        if (original.isPresent()) {
            throw new EngineException(
                    config.node()
                            + " is already running at "
                            + original.get()
                            + "; to move it here, stop it there first; to add a node, use a new"
                            + " node id and empty directories");
        }
    }

    /** Tries the address that {@code voter} has for this node, or its own if it is this node. */
    private static Optional<String> findOriginal(
            EngineConfig config, PeerQueries queries, Voter voter) {
        NodeId self = config.node();
        Optional<String> known =
                voter.node().equals(self)
                        ? Optional.of(voter.raftAddress())
                        : queries.addressOf(self, voter);
        return known.filter(address -> !address.equals(config.raftAddress()))
                .filter(address -> queries.info(new Voter(self, address)).isPresent());
    }

    /** The configuration file may name only founders that are long gone. */
    private static List<Voter> storedVoters(Path current) {
        return Peers.fromRatis(
                ProtoUtils.toRaftPeers(AppliedConfiguration.read(current).getPeersList()));
    }
}
