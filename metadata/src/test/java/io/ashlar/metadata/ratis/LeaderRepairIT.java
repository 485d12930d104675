package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.segmented.HungLog;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log goes on after the defects of a leader that {@link LeaderRepair} lists. */
@Tag("cluster")
class LeaderRepairIT {
    private static final Duration TIMEOUT = TestEngines.TIMEOUT;

    @TempDir Path root;
    @AutoClose private final TestEngines group = new TestEngines(3, Duration.ofSeconds(2));
    private final List<Voter> nodes = group.nodes;
    private final List<RatisEngine> engines = group.engines;

    /** Starts three nodes, and returns the leader's appenders. */
    private List<LogAppender> start(int voters) {
        group.startAll(root, voters);
        return group.leader().run().appenders().running();
    }

    /**
     * Protects the removal of a hung disk's replicas, if that disk also has the leader's log. In a
     * node, the fault detectors start the transfer; HiccupsIT covers that.
     */
    @Test
    void changesContinueWhileTheLeadersLogHangs() throws Exception {
        start(3);
        RatisEngine leader = group.leader();
        RatisEngine follower = engines.get((engines.indexOf(leader) + 1) % 3);
        long index = leader.status().appliedIndex();
        Runnable release = HungLog.hang(leader.run().division().getRaftLog());
        try {
            follower.propose("y".getBytes(StandardCharsets.UTF_8), TIMEOUT)
                    .exceptionally(_ -> null);
            Optional<NodeId> successor =
                    await("a successor")
                            .atMost(Duration.ofSeconds(10))
                            .until(() -> leader.logStall().successor(), Optional::isPresent);
            assertThat(follower.status().appliedIndex()).isLessThanOrEqualTo(index);

            leader.handOverLeadership(successor.orElseThrow());

            await("a commit")
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> follower.status().appliedIndex() > index);
        } finally {
            release.run();
        }
        group.assertAllApplyAnEntry();
    }

    /**
     * Whether the request to a dead peer fails before Ratis looks is a race, which the executor
     * decides.
     */
    @Test
    void changesContinueAfterATransferHasFailedAtOnce() throws Exception {
        start(3);
        RatisEngine leader = group.leader();
        LogAppender appender = leader.run().appenders().running().iterator().next();
        Object server = appender.getServer();
        RatisEngine dead = engines.get(Peers.node(appender.getFollowerId()).value() - 1);
        await().atMost(TIMEOUT)
                .until(() ->
                        appender.getFollower().getMatchIndex() >= leader.status().appliedIndex());
        dead.close();
        engines.remove(dead);
        Field field = server.getClass().getDeclaredField("serverExecutor");
        field.setAccessible(true);
        Object executor = field.get(server);
        field.set(server, MoreExecutors.newDirectExecutorService());
        try {
            assertThatThrownBy(() ->
                            leader.transferLeadership(Peers.node(appender.getFollowerId())).join())
                    .hasMessageContaining("COMPLETED_EXCEPTIONALLY");
        } finally {
            field.set(server, executor);
        }
        group.assertAllApplyAnEntry();
    }

    /** The removal is begun without a majority, and completed by the leader of the next term. */
    @Test
    void aNodeJoinsAgainAfterItsRemovalHasOutlastedATerm() {
        List<Integer> followers =
                start(3).stream()
                        .map(each -> Peers.node(each.getFollowerId()).value() - 1)
                        .toList();
        int staying = followers.getFirst();
        int leaving = followers.getLast();
        Voter removed = nodes.get(leaving);
        List<Voter> others = nodes.stream().filter(node -> !node.equals(removed)).toList();
        RatisEngine leader = group.leader();
        engines.get(staying).close();
        // Ratis goes on waiting for the majority, which needs the stopped node.
        var _ = leader.changeVoters(nodes, others, Set.of(removed.node()));
        await("the removal is in the log")
                .atMost(TIMEOUT)
                .until(() -> !leader.run().division().getRaftConf().getPreviousPeers().isEmpty());
        engines.get(leaving).close();
        await("the term ends").atMost(TIMEOUT).until(() -> leader.status().role() != Role.LEADER);
        engines.set(staying, group.start(nodes.get(staying), root, nodes, false));
        await("the next term").atMost(TIMEOUT).until(leader::isCaughtUpLeader);

        RatisEngine joining = group.start(removed, root.resolve("empty"), others, false);
        engines.set(leaving, joining);
        joining.follow();

        await("it has joined")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> joining.run().isListener());
        group.assertAllApplyAnEntry();
    }

    @Test
    void theOnlyVoterReplacesAStoppedAppender() {
        start(1).getFirst().stopAsync().join();
        group.assertAllApplyAnEntry();
    }
}
