package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.recovery.RecoveryPlan;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rejoins and new generations on the real engine. */
@Tag("recovery")
class ControlPlaneRepairIT {
    @TempDir Path root;

    private static ControlPlaneRepair repair(LocalCluster cluster, int node) {
        return new ControlPlaneRepair(cluster.config(node, false), List.of());
    }

    /** Protects against a second vote in a term: the others stop counting the node first. */
    @Test
    void aVoterWithoutItsLogHasNoVoteUntilItHasCaughtUp() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 1000, 100)) {
            cluster.applied(
                    cluster.leader(), new ClusterCommand.InitializeCluster(cluster.clusterId));
            cluster.stop(3);
            cluster.wipe(3);
            Voter leader = cluster.voters.get(cluster.leader() - 1);
            assertThatThrownBy(() ->
                            cluster.start(
                                    cluster.config(3, false).joining(cluster.voters.subList(0, 2))))
                    .hasMessageContaining("counts on its vote");

            List<Voter> others = repair(cluster, 3).withdraw(0, leader);
            assertThat(repair(cluster, 3).withdraw(0, leader)).as("a repetition").isEqualTo(others);
            for (int node : List.of(1, 2)) {
                assertThat(cluster.servers.get(node).status().voters())
                        .containsExactlyElementsOf(cluster.voters.subList(0, 2));
            }
            MetadataServer rejoined = cluster.start(cluster.config(3, false).joining(others));
            rejoined.follow();
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() ->
                            rejoined.status().role() == EngineStatus.Role.LISTENER
                                    && rejoined.client().state().isInitialized());
            assertThat(rejoined.status().term()).isEqualTo(cluster.servers.get(1).status().term());
            assertThat(cluster.halts).isEmpty();
        }
    }

    /** Protects nodes without a vote: Ratis would drop one when the next asks to follow. */
    @Test
    void severalNodesFollowWithoutAVote() {
        try (LocalCluster cluster = LocalCluster.ofThreeAndFollowers(root, 1, 1000, 100)) {
            cluster.applied(
                    cluster.leader(), new ClusterCommand.InitializeCluster(cluster.clusterId));
            MetadataServer fourth = cluster.servers.get(4);
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> fourth.status().role() == EngineStatus.Role.LISTENER);
            Voter place = LocalCluster.voters(5).getLast();
            MetadataServer fifth =
                    cluster.start(cluster.config(5, false, cluster.directory(5), place));
            fifth.follow();
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> fifth.status().role() == EngineStatus.Role.LISTENER);

            Voter leader = cluster.voters.get(cluster.leader() - 1);
            assertThat(List.of(4, 5))
                    .allMatch(node ->
                            cluster.client(leader.node().value()).isFollowing(new NodeId(node)));
            cluster.applied(
                    cluster.leader(), new HostCommand.CreateHost("iqn.2026-01.example:last"));
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() ->
                            cluster.servers.values().stream()
                                    .noneMatch(
                                            server -> server.client().state().hosts().isEmpty()));
            assertThat(cluster.halts).isEmpty();
        }
    }

    /** Protects the recovered state from the old majority, and shows that no entry is lost. */
    @Test
    void aNewGenerationStartsFromTheLogAndIgnoresTheFormerVoters() throws IOException {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 4, 2)) {
            cluster.leader();
            cluster.applied(1, new ClusterCommand.InitializeCluster(cluster.clusterId));
            for (Voter voter : cluster.voters) {
                cluster.applied(1, new ClusterCommand.RegisterNode(Fixture.nodeAt(voter, 1)));
            }
            cluster.applied(
                    1,
                    new ClusterCommand.CreatePool(
                            "p",
                            3,
                            2,
                            List.of(new Placement(new NodeId(1), Fixture.nodes(1, 2, 3)))));
            cluster.applied(1, new HostCommand.CreateHost("iqn.2026-01.example:last"));
            ControlState last = cluster.client(1).state();
            cluster.stop(1);

            ControlPlaneRepair repair = repair(cluster, 1);
            StateExport log = repair.readLog().orElseThrow();
            assertThat(log.state()).isEqualTo(last);
            var survey = new Survey(last.nodes().get(new NodeId(1)), "", List.of());
            ControlState first =
                    new RecoveryPlan(
                                    new SavedState(log, "the log", false),
                                    List.of(survey),
                                    5000,
                                    false,
                                    (_, _) -> false)
                            .state();
            cluster.wipe(1);
            repair.createLog(first);
            assertThat(repair.storedGeneration()).hasValue(5000);
            assertThat(repair.readLog().orElseThrow().state()).isEqualTo(first);
            cluster.leader();
            cluster.applied(2, new HostCommand.CreateHost("iqn.2026-01.example:old"));

            cluster.servers.put(1, MetadataServer.start(cluster.config(1, false), 5000));
            cluster.applied(1, new HostCommand.CreateHost("iqn.2026-01.example:new"));
            cluster.applied(2, new HostCommand.CreateHost("iqn.2026-01.example:older"));
            assertThat(cluster.client(1).state().hosts())
                    .containsOnlyKeys("iqn.2026-01.example:last", "iqn.2026-01.example:new");
            assertThat(repair(cluster, 2).generationsOf(cluster.voters))
                    .containsExactly(
                            Map.entry(0L, cluster.voters.subList(1, 3)),
                            Map.entry(5000L, cluster.voters.subList(0, 1)));
            assertThat(cluster.halts).isEmpty();
        }
    }
}
