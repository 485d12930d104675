package io.ashlar.metadata.ratis;

import static io.ashlar.metadata.ratis.RequestFaults.APPEND;
import static io.ashlar.metadata.ratis.RequestFaults.hasEntries;
import static io.ashlar.metadata.ratis.RequestFaults.loseRequests;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.ratis.server.ListenerOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.HungLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Faults that stop appends, or their replies, while heartbeats pass. */
@Tag("cluster")
@Isolated // Ratis's injection points apply to the whole JVM
class LostAppendsIT {
    private static final Duration LIMIT = Duration.ofSeconds(15);

    @TempDir Path root;
    private final TestEngines group = new TestEngines(3, Duration.ofSeconds(2));

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        group.close();
    }

    private static void beforeEntriesFrom(NodeId leader, Runnable action) {
        CodeInjectionForTesting.put(
                APPEND,
                (_, from, arguments) -> {
                    if (Peers.id(leader).equals(from) && hasEntries(arguments)) {
                        action.run();
                    }
                    return true;
                });
    }

    private static boolean hasAppendsInFlight(RatisEngine leader) {
        return leader.run().appenders().running().stream()
                .anyMatch(each -> ((GrpcLogAppender) each).hasPendingDataRequests());
    }

    /** Both followers store the first entry of a term, and the leader reconnects meanwhile. */
    @Test
    void aNewLeaderCommitsAfterItsFirstAcknowledgementsWereLost() {
        group.startAll(root, 3);
        RatisEngine former = group.leader();
        int next = (group.engines.indexOf(former) + 1) % 3;
        RatisEngine leader = group.engines.get(next);
        var reconnected = new CompletableFuture<Void>();
        var waiting = new AtomicInteger();
        beforeEntriesFrom(
                group.nodes.get(next).node(),
                () -> {
                    waiting.incrementAndGet();
                    reconnected.join();
                });
        try {
            var _ = former.transferLeadership(group.nodes.get(next).node());
            await("both have the entry").atMost(LIMIT).until(() -> waiting.get() >= 2);
            var appenders = leader.run().appenders().running();
            appenders.forEach(each -> leader.run().reconnect(each.getFollowerId()));
            await("the appends have failed").atMost(LIMIT).until(() -> !hasAppendsInFlight(leader));
        } finally {
            reconnected.complete(null);
        }

        await("a commit").atMost(LIMIT).until(() -> group.leader().isCaughtUpLeader());
        group.assertAllApplyAnEntry();
    }

    /** It refuses an entry that it has committed, so no reply acknowledges the resent entry. */
    @Test
    void aFollowerThatCommittedAnUnacknowledgedEntryCanBecomeLeader() {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        int next = (group.engines.indexOf(leader) + 1) % 3;
        RatisEngine follower = group.engines.get(next);
        NodeId node = group.nodes.get(next).node();
        long index = leader.run().division().getRaftLog().getNextIndex();
        var lost = new AtomicInteger();
        CodeInjectionForTesting.put(
                APPEND,
                (to, _, arguments) -> {
                    if (Peers.id(node).equals(to)
                            && hasEntries(arguments)
                            && follower.status().committedIndex() < index) {
                        lost.incrementAndGet();
                        leader.run().reconnect(Peers.id(node));
                        await().atMost(LIMIT)
                                .pollInterval(Duration.ofMillis(5))
                                .until(() -> !hasAppendsInFlight(leader));
                    }
                    return true;
                });

        leader.propose(new byte[] {'y'}, LIMIT).join();
        await().atMost(LIMIT).until(() -> follower.status().committedIndex() >= index);
        assertThat(lost).hasPositiveValue();

        await("the leader knows that the follower has the entry")
                .atMost(LIMIT)
                .until(() ->
                        leader.run().appenders().running().stream()
                                .allMatch(each -> each.getFollower().getMatchIndex() >= index));
        leader.transferLeadership(node).join();
        await().atMost(LIMIT).until(follower::isCaughtUpLeader);
    }

    /** The follower learns of both commits at once, while its write of the second entry hangs. */
    @Test
    void theMatchIndexDoesNotPassTheFollowersDurableLog() throws Exception {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        int next = (group.engines.indexOf(leader) + 1) % 3;
        RaftPeerId follower = Peers.id(group.nodes.get(next).node());
        RaftLog log = group.engines.get(next).run().division().getRaftLog();
        long first = leader.run().division().getRaftLog().getNextIndex();
        loseRequests(
                APPEND,
                (to, _, arguments) ->
                        follower.equals(to)
                                && arguments[arguments.length - 1]
                                        instanceof AppendEntriesRequestProto request
                                && request.getLeaderCommit() == first
                                && request.getPreviousLog().getIndex() == first);
        leader.propose(new byte[] {'y'}, LIMIT).join();
        await().atMost(LIMIT).until(() -> log.getFlushIndex() == first);

        Runnable release = HungLog.hang(log);
        try {
            leader.propose(new byte[] {'z'}, LIMIT).join();
            await().atMost(LIMIT).until(() -> log.getLastCommittedIndex() == first);
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(1))
                    .untilAsserted(() ->
                            assertThat(leader.run().appenders().running())
                                    .filteredOn(each -> each.getFollowerId().equals(follower))
                                    .extracting(each -> each.getFollower().getMatchIndex())
                                    .containsExactly(first));
        } finally {
            release.run();
        }
        group.assertAllApplyAnEntry();
    }

    /** Its view would stay behind while it is the primary of groups. */
    @Test
    void aFollowerWhoseLogHangsReportsThatItIsBehind() throws Exception {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        RatisEngine follower = group.engines.get((group.engines.indexOf(leader) + 1) % 3);
        Runnable release = HungLog.hang(follower.run().division().getRaftLog());
        try {
            leader.propose(new byte[] {'y'}, LIMIT).join();
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(3))
                    .until(() -> follower.logStall().isBehind());
        } finally {
            release.run();
        }
        await().atMost(LIMIT).until(() -> !follower.logStall().isBehind());
    }

    /** So a switch port with a smaller MTU drops no append. */
    @Test
    void connectionsToTheRaftPortUseListenerOptions() throws Exception {
        group.startAll(root, 3);
        Process ss =
                new ProcessBuilder(
                                "ss",
                                "-Htin",
                                "state",
                                "established",
                                "dst",
                                group.nodes.getFirst().raftAddress().replaceAll(":.*", ""))
                        .start();
        String connections = new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(
                        Pattern.compile(" mss:(\\d+)")
                                .matcher(connections)
                                .results()
                                .map(mss -> Integer.parseInt(mss.group(1))))
                .isNotEmpty()
                .allMatch(bytes -> bytes <= ListenerOptions.SEGMENT_BYTES_MAX);
    }
}
