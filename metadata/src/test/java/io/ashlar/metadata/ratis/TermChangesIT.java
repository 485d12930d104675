package io.ashlar.metadata.ratis;

import static io.ashlar.metadata.ratis.RequestFaults.APPEND;
import static io.ashlar.metadata.ratis.RequestFaults.APPENDED;
import static io.ashlar.metadata.ratis.RequestFaults.VOTE;
import static io.ashlar.metadata.ratis.RequestFaults.hasEntries;
import static io.ashlar.metadata.ratis.RequestFaults.loseRequests;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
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
import org.junit.jupiter.api.parallel.Isolated;

/** A term ends while a node's log or an append is stalled. */
@Tag("cluster")
@Isolated // Ratis's injection points apply to the whole JVM
class TermChangesIT {
    private static final Duration LIMIT = Duration.ofSeconds(15);

    @TempDir Path root;
    private final TestEngines group = new TestEngines(3, Duration.ofSeconds(2));

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        CodeInjectionForTesting.remove(APPENDED);
        CodeInjectionForTesting.remove(VOTE);
        group.close();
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

    /** Otherwise an append whose term was checked earlier could replace a newer term's entries. */
    @Test
    void anElectionWaitsUntilAnAppendHasChangedTheLog() {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        RatisEngine follower = group.engines.get((group.engines.indexOf(leader) + 1) % 3);
        RaftServer.Division division = follower.run().division();
        long index = division.getRaftLog().getNextIndex();
        var appender = new AtomicReference<Thread>();
        var paused = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        CodeInjectionForTesting.put(
                APPEND,
                (to, _, arguments) -> {
                    if (division.getId().equals(to) && hasEntries(arguments)) {
                        appender.set(Thread.currentThread());
                    }
                    return true;
                });
        CodeInjectionForTesting.put(
                APPENDED,
                (_, _, _) -> {
                    if (Thread.currentThread().equals(appender.get()) && paused.complete(null)) {
                        released.join();
                    }
                    return true;
                });
        try (var threads = Executors.newCachedThreadPool()) {
            Future<?> election;
            try {
                leader.propose(new byte[] {'y'}, LIMIT).join();
                assertThat(paused).succeedsWithin(LIMIT);
                RaftPeerId leaderId = leader.run().division().getId();
                TermIndex last = division.getRaftLog().getTermIndex(index);
                election = threads.submit(() -> requestElection(follower, leaderId, last));
                await().during(Duration.ofMillis(500)).until(() -> !election.isDone());
            } finally {
                released.complete(null);
            }
            assertThat(election).succeedsWithin(LIMIT);
        }
        group.assertAllApplyAnEntry();
    }

    /** In a node, the fault detectors call for the handover. */
    @Test
    void aLeaderWhoseLogHangsBeforeItsFirstCommitStepsDown() throws Exception {
        group.startAll(root, 3);
        RatisEngine former = group.leader();
        RatisEngine hung = group.engines.get((group.engines.indexOf(former) + 1) % 3);
        RaftPeerId id = hung.run().division().getId();
        RaftLog log = hung.run().division().getRaftLog();
        Runnable release = HungLog.hang(log);
        try {
            requestElection(hung, former.run().division().getId(), log.getLastEntryTermIndex());
            Optional<NodeId> successor =
                    await("a successor")
                            .atMost(LIMIT)
                            .until(() -> hung.logStall().successor(), Optional::isPresent);
            loseRequests(VOTE, (_, from, _) -> id.equals(from));
            hung.handOverLeadership(successor.orElseThrow());
            await("a leader that commits")
                    .atMost(TestEngines.TIMEOUT)
                    .until(() -> group.engines.stream().anyMatch(RatisEngine::isCaughtUpLeader));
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
    private static StartLeaderElectionReplyProto requestElection(
            RatisEngine node, RaftPeerId leader, TermIndex last) throws IOException {
        RaftServer.Division division = node.run().division();
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder()
                                        .setId(division.getGroup().getGroupId().toByteString()));
        return division.getRaftServer()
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
}
