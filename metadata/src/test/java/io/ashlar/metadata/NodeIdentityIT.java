package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.machine.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of a running node and a removed node take no part in the cluster. */
@Tag("cluster")
class NodeIdentityIT {
    @TempDir Path root;

    @Test
    void aCopyIsRefusedWhileTheOriginalRuns() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 1000, 100)) {
            cluster.preparePool(1);
            cluster.stop(3);
            Path copy = copy(cluster.directory(3));
            cluster.start(3, false);
            MetadataConfig clone = cluster.config(3, false, copy, LocalCluster.voters(3).get(2));
            assertRefused(clone, cluster.voters.get(2));

            // Without the original the same start is a move to another address.
            cluster.stop(3);
            cluster.start(clone);
            assertThat(cluster.halts).isEmpty();
        }
    }

    @Test
    void aCopyIsRefusedAfterTheOriginalHasMoved() throws IOException {
        // Only the other nodes know the original's new address.
        try (LocalCluster cluster = LocalCluster.ofThree(root, 1000, 100)) {
            cluster.preparePool(1);
            cluster.stop(3);
            Path copy = copy(cluster.directory(3));
            Voter moved = LocalCluster.voters(3).get(2);
            cluster.start(cluster.config(3, false, cluster.directory(3), moved));
            cluster.barrierHeld(1);
            cluster.applied(1, new ClusterCommand.RegisterNode(Fixture.nodeAt(moved, 31)));
            cluster.barrierHeld(3);
            assertRefused(cluster.config(3, false, copy, cluster.voters.get(2)), moved);
        }
    }

    private static void assertRefused(MetadataConfig clone, Voter original) {
        assertThatThrownBy(() -> MetadataServer.start(clone).close())
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("node3 is already running at " + original.raftAddress());
    }

    /** Node 3 is a voter, node 4 a listener. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aRemovedNodeIsToldSoAndStops(int node) {
        try (LocalCluster cluster = LocalCluster.ofThreeAndFollowers(root, 1, 1000, 100)) {
            cluster.preparePool(1);
            cluster.barrierHeld(4);
            cluster.barrierHeld(3);
            cluster.stop(node);
            NodeId removed = new NodeId(node);
            List<Voter> left =
                    cluster.founders.stream().filter(v -> !v.node().equals(removed)).toList();
            cluster.barrierHeld(1);
            cluster.servers
                    .get(cluster.leader())
                    .changeVoters(cluster.founders, left, Set.of(removed))
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join();
            cluster.start(node, false);
            await().atMost(Duration.ofSeconds(30)).until(() -> !cluster.halts.isEmpty());
            assertThat(cluster.halts)
                    .singleElement()
                    .asString()
                    .startsWith(removed + " was removed from the cluster");
        }
    }

    private Path copy(Path directory) throws IOException {
        Path copy = root.resolve("copy");
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(directory.relativize(file)));
            }
        }
        return copy;
    }
}
