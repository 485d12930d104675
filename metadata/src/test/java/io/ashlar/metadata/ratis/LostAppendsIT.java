package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.ratis.server.ListenerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.HungLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults that stop appends, or their replies, while heartbeats pass. */
@Tag("cluster")
class LostAppendsIT {
    private static final String APPEND = "RaftServerImpl.appendEntries";
    private static final String VOTE = "RaftServerImpl.requestVote";

    private static final Duration LIMIT = Duration.ofSeconds(15);

    @TempDir Path root;
    private final TestEngines group = new TestEngines(3, Duration.ofSeconds(2));

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        CodeInjectionForTesting.remove(VOTE);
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

    private static void loseRequests(String kind, CodeInjectionForTesting.Code isLost) {
        CodeInjectionForTesting.put(
                kind,
                (to, from, arguments) -> {
                    if (isLost.execute(to, from, arguments)) {
                        throw new IllegalStateException("the request is lost");
                    }
                    return true;
                });
    }

    private static boolean hasEntries(Object[] arguments) {
        return arguments[arguments.length - 1] instanceof AppendEntriesRequestProto request
                && request.getEntriesCount() > 0;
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

    /** Until its disk has truncated the log, Ratis reports the replaced entries' flush index. */
    @Test
    void aFollowerAcknowledgesNothingWhileItsTruncationHangs() throws Exception {
        group.startAll(root, 3);
        RatisEngine former = group.leader();
        RaftPeerId follower = former.run().division().getId();
        RaftLog log = former.run().division().getRaftLog();
        long first = log.getNextIndex();
        RatisEngine leader = deposeWithUncommittedEntries(former);
        RaftLog leaderLog = leader.run().division().getRaftLog();

        Runnable release = HungLog.hang(log);
        CompletableFuture<?> command;
        try {
            loseRequests(
                    APPEND, (to, _, arguments) -> !follower.equals(to) && hasEntries(arguments));
            command = leader.propose(new byte[] {'z'}, TestEngines.TIMEOUT);
            await().atMost(LIMIT).until(() -> leaderLog.getNextIndex() > first + 1);
            await("the follower has the command in memory")
                    .atMost(LIMIT)
                    .until(() -> log.contains(leaderLog.getLastEntryTermIndex()));
            leader.run().reconnect(follower);
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(5))
                    .untilAsserted(() -> {
                        assertThat(command).isNotDone();
                        assertThat(leader.run().appenders().running())
                                .filteredOn(each -> each.getFollowerId().equals(follower))
                                .extracting(each -> each.getFollower().getMatchIndex())
                                .singleElement()
                                .matches(matched -> matched < first);
                    });
        } finally {
            release.run();
        }
        assertThat(command).succeedsWithin(LIMIT);
        CodeInjectionForTesting.remove(APPEND);
        group.assertAllApplyAnEntry();
    }

    /** A snapshot of such entries would leave the replaced ones in the log, as committed. */
    @Test
    void aFollowerCommitsNothingWhileItsTruncationHangs() throws Exception {
        group.startAll(root, 3);
        RatisEngine former = group.leader();
        RaftLog log = former.run().division().getRaftLog();
        long first = log.getNextIndex();
        RatisEngine leader = deposeWithUncommittedEntries(former);
        TermIndex committed = leader.run().division().getRaftLog().getLastEntryTermIndex();

        Runnable release = HungLog.hang(log);
        try {
            CodeInjectionForTesting.remove(APPEND);
            await().atMost(LIMIT).until(() -> log.contains(committed));
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(3))
                    .untilAsserted(() -> {
                        assertThat(log.getLastCommittedIndex()).isLessThan(first);
                        assertThat(log.getFlushIndex()).isLessThan(first);
                    });
        } finally {
            release.run();
        }
        group.assertAllApplyAnEntry();
    }

    /** Only the third node stores the entries of its term. */
    @Test
    void aLeaderCommitsNothingWhileItsTruncationHangs() throws Exception {
        group.startAll(root, 3);
        RatisEngine hung = group.leader();
        RaftPeerId id = hung.run().division().getId();
        RaftLog log = hung.run().division().getRaftLog();
        RatisEngine failed = deposeWithUncommittedEntries(hung);
        RaftPeerId failedId = failed.run().division().getId();
        TermIndex committed = failed.run().division().getRaftLog().getLastEntryTermIndex();
        RatisEngine third =
                group.engines.stream()
                        .filter(each -> !each.equals(hung) && !each.equals(failed))
                        .findFirst()
                        .orElseThrow();

        Runnable release = HungLog.hang(log);
        try {
            CodeInjectionForTesting.remove(APPEND);
            await().atMost(LIMIT).until(() -> log.contains(committed));
            loseRequests(VOTE, (_, from, _) -> !id.equals(from));
            failed.close();
            group.engines.remove(failed);
            requestElection(hung, failedId, committed);
            RaftLog thirdLog = third.run().division().getRaftLog();
            await("the third node has the first entry of the term")
                    .atMost(LIMIT)
                    .until(() -> thirdLog.getFlushIndex() > committed.getIndex());
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(2))
                    .until(() -> log.getLastCommittedIndex() <= committed.getIndex());
        } finally {
            release.run();
        }
        CodeInjectionForTesting.remove(VOTE);
        group.assertAllApplyAnEntry();
    }

    /** As {@link EarlyElection} does when the leader is silent. */
    private static void requestElection(RatisEngine node, RaftPeerId leader, TermIndex last)
            throws IOException {
        RaftServer.Division division = node.run().division();
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder()
                                        .setId(division.getGroup().getGroupId().toByteString()));
        division.getRaftServer()
                .startLeaderElection(
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(header)
                                .setLeaderLastEntry(last.toProto())
                                .build());
    }

    /** Returns the new leader. The former one gets no appends, and cannot be elected. */
    private RatisEngine deposeWithUncommittedEntries(RatisEngine former) {
        RaftPeerId id = former.run().division().getId();
        RaftLog log = former.run().division().getRaftLog();
        long last = log.getNextIndex() + 4;
        loseRequests(VOTE, (_, from, _) -> id.equals(from));
        loseRequests(APPEND, (to, from, _) -> id.equals(to) || id.equals(from));
        for (long index = log.getNextIndex(); index <= last; index++) {
            var _ = former.propose(new byte[] {'y'}, Duration.ofSeconds(1));
        }
        await().atMost(LIMIT).until(() -> log.getFlushIndex() >= last);
        return await("a new leader")
                .atMost(TestEngines.TIMEOUT)
                .ignoreExceptions()
                .until(
                        group::leader,
                        leader -> !leader.equals(former) && leader.isCaughtUpLeader());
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
