package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.hosts.HostCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins that fail or are interrupted, on the real engine. */
@Tag("cluster")
class JoinsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir Path root;

    /** Timeouts are long, so that no election repairs what a test provokes. */
    private LocalCluster found(int nodes, int founders) {
        var timing =
                new MetadataConfig.Timing(
                        Duration.ofSeconds(2), Duration.ofSeconds(3), TIMEOUT, 1000, 100);
        LocalCluster cluster = new LocalCluster(root, nodes, founders, timing);
        for (int node = 1; node <= founders; node++) {
            cluster.start(node, true);
        }
        cluster.applied(cluster.leader(), new ClusterCommand.InitializeCluster(cluster.clusterId));
        return cluster;
    }

    private static void join(LocalCluster cluster, int node) {
        MetadataServer server = cluster.start(node, false);
        server.follow();
        await("node " + node + " is a listener")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> server.status().role() == Role.LISTENER);
    }

    private static void assertAllFollow(LocalCluster cluster) {
        cluster.applied(cluster.leader(), new HostCommand.CreateHost("iqn.2026-01.example:last"));
        cluster.servers.forEach((node, server) ->
                await("node " + node + " applies a new entry")
                        .atMost(TIMEOUT)
                        .until(() -> !server.client().state().hosts().isEmpty()));
        assertThat(cluster.halts).isEmpty();
    }

    /** Asks the leader to add nodes, of which one is not running. */
    private static void failToAdd(LocalCluster cluster, List<Voter> voters) {
        MetadataServer leader = cluster.servers.get(cluster.leader());
        assertThatThrownBy(() -> leader.changeVoters(cluster.founders, voters, Set.of()).join())
                .hasCauseInstanceOf(EngineException.class);
        await("the leader gives up")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        leader.changeVoters(cluster.founders, cluster.founders, Set.of()).join());
    }

    /** After a recovery there is one voter, so no election ever repairs the leader. */
    @Test
    void aFailedJoinDoesNotCutOffAnEarlierJoiner() {
        try (LocalCluster cluster = found(3, 1)) {
            join(cluster, 2);
            failToAdd(cluster, List.of(cluster.voters.get(0), cluster.voters.get(2)));
            assertAllFollow(cluster);
        }
    }

    @Test
    void aListenerThatIsDownNeitherBlocksAJoinNorIsCutOff() {
        try (LocalCluster cluster = found(3, 1)) {
            join(cluster, 2);
            cluster.stop(2);
            await().atMost(TIMEOUT).until(() -> !cluster.client(1).isFollowing(new NodeId(2)));
            join(cluster, 3);
            cluster.start(2, false).follow();
            assertAllFollow(cluster);
        }
    }

    /** The second attempt has no entry to send, so no reply reports a match index. */
    @Test
    void aNodeThatGotTheWholeLogInAFailedAttemptJoinsAnIdleCluster() {
        try (LocalCluster cluster = found(5, 3)) {
            MetadataServer joiner = cluster.start(4, false);
            failToAdd(cluster, cluster.voters);
            assertThat(joiner.client().state().isInitialized()).isTrue();
            joiner.follow();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> joiner.status().role() == Role.LISTENER);
            assertAllFollow(cluster);
        }
    }

    /** Only the deposed leader and the joiner ever have the entry that adds the joiner. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJoinerAsksAgainIfItsConfigurationIsNeverCommitted(boolean restarts) {
        var timing =
                new MetadataConfig.Timing(
                        Duration.ofSeconds(6), Duration.ofSeconds(7), TIMEOUT, 1000, 100);
        try (LocalCluster cluster = new LocalCluster(root, 4, 3, timing)) {
            List.of(1, 2, 3).forEach(node -> cluster.start(node, true));
            int leader = cluster.leader();
            int first = leader % 3 + 1;
            int second = first % 3 + 1;
            MetadataServer joiner = cluster.start(4, false);
            cluster.stop(first);
            cluster.applied(leader, new ClusterCommand.InitializeCluster(cluster.clusterId));
            long committed = cluster.servers.get(leader).status().committedIndex();
            cluster.stop(second);
            joiner.follow();
            await("the joiner has the uncommitted entry")
                    .atMost(TIMEOUT)
                    .until(() -> joiner.status().flushedIndex() > committed);
            cluster.stop(leader);
            if (restarts) {
                cluster.stop(4);
            }

            cluster.start(first, false);
            cluster.start(second, false);
            cluster.applied(
                    cluster.leader(), new ClusterCommand.InitializeCluster(cluster.clusterId));
            if (restarts) {
                cluster.start(4, false).follow();
            }
            assertAllFollow(cluster);
        }
    }

    /** The joiner's configuration file names only the founder, which no longer votes. */
    @Test
    void theOnlyVoterIsReplacedAndANodeStillJoins() {
        try (LocalCluster cluster = found(3, 1)) {
            join(cluster, 2);
            List<Voter> both = cluster.voters.subList(0, 2);
            cluster.servers.get(1).changeVoters(cluster.founders, both, Set.of()).join();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> {
                        cluster.servers.get(1).transferLeadership(new NodeId(2)).join();
                        return cluster.client(2).isLeader();
                    });
            cluster.barrierHeld(2);
            cluster.servers.get(2).changeVoters(both, both.subList(1, 2), Set.of()).join();
            join(cluster, 3);
            cluster.barrierHeld(1);
            cluster.stop(1);
            assertAllFollow(cluster);
        }
    }
}
