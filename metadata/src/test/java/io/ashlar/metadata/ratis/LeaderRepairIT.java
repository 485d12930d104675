package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.metadata.LocalCluster;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.segmented.HungLog;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log goes on after the defects of a leader that {@link LeaderRepair} lists. */
@Tag("cluster")
class LeaderRepairIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir Path root;
    private final UUID cluster = UUID.randomUUID();
    private final List<Voter> nodes = LocalCluster.voters(3);
    private final List<RatisEngine> engines = new ArrayList<>();
    private final Queue<String> halts = new ConcurrentLinkedQueue<>();

    /** Starts three nodes, and returns the leader's appenders. */
    private List<LogAppender> start(int voters) {
        for (Voter node : nodes) {
            engines.add(start(node, root, nodes.subList(0, voters), engines.size() < voters));
        }
        List<RatisEngine> listeners = engines.subList(voters, 3);
        listeners.forEach(RatisEngine::follow);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> listeners.stream().allMatch(e -> e.status().role() == Role.LISTENER));
        assertAllApplyAnEntry();
        return engines.stream()
                .flatMap(engine -> engine.run().appenders().running().stream())
                .toList();
    }

    private RatisEngine start(Voter node, Path parent, List<Voter> voters, boolean isFirstVoter) {
        var config =
                new EngineConfig(
                        node.node(),
                        node.raftAddress(),
                        cluster,
                        parent.resolve(node.node().toString()),
                        voters,
                        isFirstVoter,
                        new UUID(1, 1),
                        new EngineConfig.Timing(
                                Duration.ofSeconds(2), Duration.ofSeconds(3), 1000, 100),
                        halts::add);
        return RatisEngine.start(config, new RatisEngineIT.TextMachine());
    }

    private void assertAllApplyAnEntry() {
        RatisEngine first = engines.getFirst();
        await("a commit")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    first.propose("x".getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(3))
                            .join();
                    first.readBarrier(Duration.ofSeconds(3)).join();
                });
        long index = first.status().appliedIndex();
        await("all nodes apply it")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> engines.stream().allMatch(e -> e.status().appliedIndex() >= index));
        assertThat(halts).isEmpty();
    }

    @AfterEach
    void stop() {
        engines.forEach(RatisEngine::close);
    }

    /** Protects the removal of a hung disk's replicas, if that disk also has the leader's log. */
    @Test
    void changesContinueWhileTheLeadersLogHangs() throws Exception {
        start(3);
        RatisEngine leader =
                engines.stream()
                        .filter(engine -> engine.status().role() == Role.LEADER)
                        .findFirst()
                        .orElseThrow();
        RatisEngine follower = engines.get((engines.indexOf(leader) + 1) % 3);
        long index = leader.status().appliedIndex();
        Runnable release = HungLog.hang(leader.run().division().getRaftLog());
        try {
            follower.propose("y".getBytes(StandardCharsets.UTF_8), TIMEOUT)
                    .exceptionally(_ -> null);
            await("a commit")
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> follower.status().appliedIndex() > index);
        } finally {
            release.run();
        }
        assertAllApplyAnEntry();
    }

    /**
     * Whether the request to a dead peer fails before Ratis looks is a race, which the executor
     * decides.
     */
    @Test
    void changesContinueAfterATransferHasFailedAtOnce() throws Exception {
        start(3);
        RatisEngine leader =
                engines.stream()
                        .filter(each -> each.status().role() == Role.LEADER)
                        .findAny()
                        .orElseThrow();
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
        assertAllApplyAnEntry();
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
        RatisEngine leader =
                engines.stream()
                        .filter(each -> each.status().role() == Role.LEADER)
                        .findAny()
                        .orElseThrow();
        engines.get(staying).close();
        // Ratis goes on waiting for the majority, which needs the stopped node.
        var _ = leader.changeVoters(nodes, others, Set.of(removed.node()));
        await("the removal is in the log")
                .atMost(TIMEOUT)
                .until(() -> !leader.run().division().getRaftConf().getPreviousPeers().isEmpty());
        engines.get(leaving).close();
        await("the term ends").atMost(TIMEOUT).until(() -> leader.status().role() != Role.LEADER);
        engines.set(staying, start(nodes.get(staying), root, nodes, false));
        await("the next term").atMost(TIMEOUT).until(leader::isCaughtUpLeader);

        RatisEngine joining = start(removed, root.resolve("empty"), others, false);
        engines.set(leaving, joining);
        joining.follow();

        await("it has joined")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> joining.run().isListener());
        assertAllApplyAnEntry();
    }

    @Test
    void theOnlyVoterReplacesAStoppedAppender() {
        start(1).getFirst().stopAsync().join();
        assertAllApplyAnEntry();
    }
}
