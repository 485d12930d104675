package io.ashlar.metadata.ratis;

import static io.ashlar.metadata.ratis.RequestFaults.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.ratis.server.GuardedServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.HungLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The voters change while an append or a log is stalled. */
@Tag("cluster")
@Isolated // Ratis's injection points apply to the whole JVM
class ConfigurationEntriesIT {
    private static final Duration TIMEOUT = TestEngines.TIMEOUT;

    @TempDir Path root;
    private final TestEngines group = new TestEngines(4, Duration.ofSeconds(2));

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(APPEND);
        group.close();
    }

    /** The pause lets the listener's election timer expire during the append. */
    @Test
    void aListenerGetsItsVoteFromASlowAppend() {
        group.startAll(root, 3);
        RaftServer.Division listener = group.engines.getLast().run().division();
        var hasPaused = new AtomicBoolean();
        CodeInjectionForTesting.put(
                APPEND,
                (to, _, arguments) -> {
                    if (listener.getId().equals(to)
                            && hasStableVoters(arguments[arguments.length - 1], 4)
                            && !hasPaused.getAndSet(true)) {
                        LockSupport.parkNanos(Duration.ofMillis(3500).toNanos());
                    }
                    return true;
                });

        var change = group.leader().changeVoters(group.nodes.subList(0, 3), group.nodes, Set.of());

        assertThat(change).succeedsWithin(TIMEOUT);
        group.assertAllApplyAnEntry();
        assertThat(hasPaused).isTrue();
    }

    private static boolean hasStableVoters(Object request, int count) {
        return ((AppendEntriesRequestProto) request)
                .getEntriesList().stream()
                        .map(LogEntryProto::getConfigurationEntry)
                        .anyMatch(each ->
                                each.getPeersCount() == count && each.getOldPeersCount() == 0);
    }

    /** Ratis refuses a transfer of leadership until the change is committed. */
    @Test
    void aLeaderWhoseLogHangsDuringAChangeStepsDown() throws Exception {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        RaftServer.Division division = leader.run().division();
        long term = division.getInfo().getCurrentTerm();
        Runnable release = HungLog.hang(division.getRaftLog());
        try {
            var _ = leader.changeVoters(group.nodes.subList(0, 3), group.nodes, Set.of());
            Optional<NodeId> successor =
                    await("a successor")
                            .atMost(TIMEOUT)
                            .until(() -> leader.logStall().successor(), Optional::isPresent);
            leader.handOverLeadership(successor.orElseThrow());
            await("the term ends")
                    .atMost(Duration.ofSeconds(15))
                    .until(() -> division.getInfo().getCurrentTerm() > term);
        } finally {
            release.run();
        }
    }

    /** The other one of two previous voters could not be elected without it. */
    @Test
    void aLeaderWhoseVoteIsNeededHasNoSuccessor() throws Exception {
        group.startAll(root, 2);
        RatisEngine leader = group.leader();
        long index = leader.run().division().getRaftLog().getNextIndex();
        Runnable release = HungLog.hang(leader.run().division().getRaftLog());
        try {
            var _ =
                    leader.changeVoters(
                            group.nodes.subList(0, 2), group.nodes.subList(0, 3), Set.of());
            await("the others have the change")
                    .atMost(TIMEOUT)
                    .until(() ->
                            leader.run().appenders().running().stream()
                                    .allMatch(each -> each.getFollower().getMatchIndex() >= index));
            await().during(Duration.ofSeconds(2))
                    .until(() -> leader.logStall().successor().isEmpty());
        } finally {
            release.run();
        }
    }

    @Test
    void aLeaderWhoseLogWorksStaysAfterAFailedTransfer() {
        group.startAll(root, 3);
        RatisEngine leader = group.leader();
        long term = leader.run().division().getInfo().getCurrentTerm();
        leader.handOverLeadership(group.nodes.getLast().node()); // refused for a listener
        await().during(Duration.ofSeconds(2))
                .until(() ->
                        leader.isCaughtUpLeader()
                                && leader.run().division().getInfo().getCurrentTerm() == term);
    }

    @Test
    void lateRequestsKeepALaterConfiguration() throws Exception {
        var slow = new TestEngines(3, Duration.ofSeconds(20));
        try (slow) {
            RatisEngine follower = slow.start(slow.nodes.getFirst(), root, slow.nodes, true);
            slow.engines.add(follower);
            RaftServer.Division division = follower.run().division();
            var voters = RaftConfigurationProto.newBuilder();
            for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
                voters.addPeers(peer.getRaftPeerProto());
            }
            var header =
                    RaftRpcRequestProto.newBuilder()
                            .setRequestorId(Peers.id(slow.nodes.getLast().node()).toByteString())
                            .setReplyId(division.getId().toByteString())
                            .setRaftGroupId(
                                    RaftGroupIdProto.newBuilder()
                                            .setId(
                                                    division.getGroup()
                                                            .getGroupId()
                                                            .toByteString()));
            var append =
                    AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(header)
                            .setLeaderTerm(1)
                            .setLeaderCommit(-1);
            var entry = LogEntryProto.newBuilder().setTerm(1).setConfigurationEntry(voters);
            var late = append.addEntries(entry.setIndex(0)).build();
            var resent = append.addEntries(entry.setIndex(1)).build();

            RaftServer guarded = GuardedServers.around(division.getRaftServer());
            guarded.appendEntriesAsync(resent).join();
            AppendEntriesReplyProto reply = guarded.appendEntriesAsync(late).join();

            assertThat(division.getRaftConf().getLogEntryIndex()).isEqualTo(1);
            assertThat(reply.getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
            assertThat(reply.getIsHearbeat()).isFalse();
            assertThat(reply.getMatchIndex()).isZero();
            assertThat(reply.getNextIndex()).isEqualTo(1);

            var chunk =
                    SnapshotChunkProto.newBuilder().setTermIndex(TermIndex.valueOf(1, 0).toProto());
            var snapshot =
                    InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(header)
                            .setSnapshotChunk(chunk)
                            .setLastRaftConfigurationLogEntryProto(entry.setIndex(0));
            guarded.installSnapshot(snapshot.setLeaderTerm(0).build());
            assertThat(division.getRaftConf().getLogEntryIndex())
                    .as("after a former leader's chunk")
                    .isEqualTo(1);

            var heartbeat = append.clearEntries().setPreviousLog(TermIndex.valueOf(1, 1).toProto());
            guarded.appendEntriesAsync(heartbeat.setLeaderCommit(1).build()).join();
            guarded.installSnapshot(snapshot.setLeaderTerm(1).build());
            assertThat(division.getRaftConf().getLogEntryIndex())
                    .as("after a committed snapshot")
                    .isEqualTo(1);
        }
    }
}
