package io.ashlar.metadata.ratis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** A follower that confirms what it does not hold makes the cluster lose acknowledged commands. */
class AppendGuardTest {
    private long lastIndex = 82;
    private long lastTerm = 5;
    private long flushIndex = 82;
    private long snapshotIndex = -1;
    private long commitIndex = 60;
    private String receiver = "node2";
    private AppendResult result = AppendResult.SUCCESS;
    private boolean isCandidate;
    private boolean stepsDown = true;
    private final List<String> appends = new ArrayList<>();
    private RaftServer.Division division;
    private final RaftServer guarded =
            GuardedServer.around(
                    fakeServer(), new LeadershipCheck(Set.of()), new SilentPeers(), _ -> {});

    @Test
    void whatIsInTheLogAndSyncedIsConfirmed() throws Exception {
        assertThat(append(81, 82)).isEqualTo(confirmation(82));
        assertThat(append(81)).isEqualTo(confirmation(81));
    }

    @Test
    void anEntryThatWasNotWrittenIsNotConfirmed() throws Exception {
        lastIndex = 81;
        assertRefused(append(81, 82), 82);
    }

    @Test
    void anEntryThatWaitsForItsSyncIsNotConfirmed() throws Exception {
        flushIndex = 80;
        assertRefused(append(81, 82), 81);
    }

    @Test
    void anEntryOfAnotherTermIsNotConfirmed() throws Exception {
        lastTerm = 4;
        assertRefused(append(82), 83);
    }

    @Test
    void whatASnapshotCoversIsConfirmed() throws Exception {
        lastIndex = 200;
        flushIndex = 70;
        snapshotIndex = 100;
        assertThat(append(82)).isEqualTo(confirmation(82));
    }

    @Test
    void heartbeatsAndRefusalsPassAsTheyAre() throws Exception {
        lastIndex = 10;
        assertThat(append()).isEqualTo(confirmation(-1));
        result = AppendResult.NOT_LEADER;
        assertThat(append(82)).isEqualTo(confirmation(82));
    }

    @Test
    void noReplyReportsMoreThanTheLogHasCommitted() throws Exception {
        commitIndex = 59;
        assertThat(append().getFollowerCommit()).isEqualTo(59);
        assertThat(append(82).getFollowerCommit()).isEqualTo(59);
        flushIndex = 59;
        assertThat(append(82).getFollowerCommit()).isEqualTo(59);
    }

    @Test
    void aCandidateStepsDownOutsideTheLockUnderWhichItAppends() throws Exception {
        isCandidate = true;
        assertThat(append(81, 82)).isEqualTo(confirmation(82));
        assertThat(appends).containsExactly("0 entries", "2 entries under the lock");
    }

    @Test
    void aNodeThatIsStillACandidateGetsNoEntries() {
        isCandidate = true;
        stepsDown = false;
        assertThatThrownBy(() -> append(81, 82)).hasMessageContaining("not a follower");
        assertThat(appends).containsExactly("0 entries");
    }

    @Test
    void whatIsMeantForANodeThatHasMovedIsNotAnsweredInItsName() {
        receiver = "node3";
        assertThatThrownBy(() -> append(81, 82)).hasMessageContaining("node2, not node3");
    }

    private static void assertRefused(AppendEntriesReplyProto reply, long nextIndex) {
        assertThat(reply.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(reply.getServerReply().getSuccess()).isFalse();
        assertThat(reply.getNextIndex()).isEqualTo(nextIndex);
        assertThat(reply.getMatchIndex()).isEqualTo(-1);
    }

    private AppendEntriesReplyProto append(long... indexes) throws Exception {
        RaftGroupId group = RaftGroupId.valueOf(UUID.randomUUID());
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(5)
                        .setServerRequest(
                                RaftRpcRequestProto.newBuilder()
                                        .setReplyId(RaftPeerId.valueOf(receiver).toByteString())
                                        .setRaftGroupId(
                                                RaftGroupIdProto.newBuilder()
                                                        .setId(group.toByteString())));
        for (long index : indexes) {
            request.addEntries(LogEntryProto.newBuilder().setTerm(5).setIndex(index));
        }
        return guarded.appendEntriesAsync(request.build()).get();
    }

    private RaftServer fakeServer() {
        RaftLog log =
                fake(
                        RaftLog.class,
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "getFlushIndex" -> flushIndex;
                                    case "getNextIndex" -> lastIndex + 1;
                                    case "getSnapshotIndex" -> snapshotIndex;
                                    case "getLastCommittedIndex" -> commitIndex;
                                    case "contains" -> {
                                        TermIndex asked = (TermIndex) arguments[0];
                                        yield asked.getTerm() == lastTerm
                                                && asked.getIndex() <= lastIndex;
                                    }
                                    default -> throw new AssertionError(method);
                                });
        DivisionInfo info =
                fake(
                        DivisionInfo.class,
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "isFollower" -> !isCandidate;
                                    case "isCandidate" -> isCandidate;
                                    case "isLeader", "isListener" -> false;
                                    case "getCurrentTerm" -> 5L;
                                    default -> throw new AssertionError(method);
                                });
        RaftConfiguration configuration = fake(RaftConfiguration.class, (_, _, _) -> 0L);
        division =
                fake(
                        RaftServer.Division.class,
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "getInfo" -> info;
                                    case "getRaftConf" -> configuration;
                                    default -> log;
                                });
        return fake(
                RaftServer.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "getDivision" -> division;
                            case "getId" -> RaftPeerId.valueOf("node2");
                            default -> answer((AppendEntriesRequestProto) arguments[0]);
                        });
    }

    private CompletableFuture<AppendEntriesReplyProto> answer(AppendEntriesRequestProto request) {
        appends.add(
                request.getEntriesCount()
                        + " entries"
                        + (Thread.holdsLock(division) ? " under the lock" : ""));
        isCandidate &= !stepsDown;
        long confirmed =
                request.getEntriesCount() == 0 ? -1 : request.getEntriesList().getLast().getIndex();
        return CompletableFuture.completedFuture(confirmation(confirmed));
    }

    private AppendEntriesReplyProto confirmation(long matchIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(matchIndex)
                .setFollowerCommit(60)
                .setNextIndex(matchIndex + 1)
                .build();
    }

    private static <T> T fake(Class<T> type, InvocationHandler answers) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }
}
