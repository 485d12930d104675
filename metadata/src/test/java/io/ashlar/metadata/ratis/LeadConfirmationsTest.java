package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.ratis.server.LeadershipCheck;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

/** A leader that reads without a majority answers for what others have changed since. */
class LeadConfirmationsTest {
    private static final long TERM = 7;

    private final Set<LogAppender> appenders = ConcurrentHashMap.newKeySet();
    private final LeadershipCheck lead = new LeadershipCheck(appenders);
    private final List<RaftPeer> voters = new ArrayList<>(peers(1, 2, 3, 4, 5));
    private final List<RaftPeer> formerVoters = new ArrayList<>();
    private boolean isLeader = true;
    private long nextCall = 100;

    @Test
    void aReadWaitsForAMajorityThatAnswersWhatLeftAfterIt() {
        LogAppender second = appender(2);
        LogAppender third = appender(3);
        CompletableFuture<Void> read = lead.confirm(division());
        reply(second, 99, TERM, AppendResult.SUCCESS);
        reply(third, 99, TERM, AppendResult.SUCCESS);
        reply(second, 100, TERM, AppendResult.SUCCESS);
        reply(second, 101, TERM, AppendResult.SUCCESS);
        assertThat(read).isNotDone();
        reply(third, 100, TERM, AppendResult.SUCCESS);
        assertThat(read).isCompleted();
    }

    @Test
    void aSecondReadNeedsAnswersOfItsOwnThoughNothingHasChanged() {
        // Protects what Ratis leaves out: it takes the first confirmation for all that follow.
        LogAppender second = appender(2);
        LogAppender third = appender(3);
        CompletableFuture<Void> first = lead.confirm(division());
        nextCall = 101; // the heartbeats for the first one have left
        CompletableFuture<Void> later = lead.confirm(division());
        reply(second, 100, TERM, AppendResult.SUCCESS);
        reply(third, 100, TERM, AppendResult.SUCCESS);
        assertThat(first).isCompleted();
        assertThat(later).isNotDone();
        reply(second, 101, TERM, AppendResult.SUCCESS);
        reply(third, 101, TERM, AppendResult.SUCCESS);
        assertThat(later).isCompleted();
    }

    @Test
    void refusalsAndOtherTermsConfirmNothingAndFollowersThatLackEntriesDo() {
        LogAppender second = appender(2);
        LogAppender third = appender(3);
        CompletableFuture<Void> read = lead.confirm(division());
        reply(second, 100, TERM + 1, AppendResult.SUCCESS);
        reply(third, 100, TERM, AppendResult.NOT_LEADER);
        reply(second, 100, TERM, AppendResult.INCONSISTENCY);
        assertThat(read).isNotDone();
        reply(third, 100, TERM, AppendResult.INCONSISTENCY);
        assertThat(read).isCompleted();
    }

    @Test
    void whileVotersChangeBothMajoritiesCountAndWhoOnlyFollowsDoesNot() {
        formerVoters.addAll(peers(1, 6, 7));
        List<LogAppender> all = IntStream.of(2, 3, 6, 8).mapToObj(this::appender).toList();
        CompletableFuture<Void> read = lead.confirm(division());
        for (LogAppender each : all.subList(0, 2)) {
            reply(each, 100, TERM, AppendResult.SUCCESS);
        }
        reply(all.get(3), 100, TERM, AppendResult.SUCCESS);
        assertThat(read).isNotDone();
        reply(all.get(2), 100, TERM, AppendResult.SUCCESS);
        assertThat(read).isCompleted();
    }

    @Test
    void whoSendsFromNowOnInsteadOfAnotherCountsWithItsOwnNumbers() {
        appender(2);
        appender(3);
        CompletableFuture<Void> read = lead.confirm(division());
        nextCall = 0;
        LogAppender second = appender(2);
        LogAppender third = appender(3);
        // Nobody knows when these left.
        reply(second, -1, TERM, AppendResult.SUCCESS);
        reply(third, -1, TERM, AppendResult.SUCCESS);
        assertThat(read).isNotDone();
        reply(second, 0, TERM, AppendResult.SUCCESS);
        reply(third, 0, TERM, AppendResult.SUCCESS);
        assertThat(read).isCompleted();
    }

    @Test
    void nobodyIsAskedWhereThereIsNobodyElseAndWhereAnotherLeads() {
        voters.subList(1, voters.size()).clear();
        assertThat(lead.confirm(division())).isCompleted();
        voters.addAll(peers(2, 3));
        assertThat(lead.confirm(division())).isNotDone();
        isLeader = false;
        assertThat(lead.confirm(division())).isCompleted();
    }

    private static List<RaftPeer> peers(int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> RaftPeer.newBuilder().setId("node" + node).build())
                .toList();
    }

    private LogAppender appender(int node) {
        RaftPeerId follower = RaftPeerId.valueOf("node" + node);
        LogAppender appender =
                fake(
                        LogAppender.class,
                        (proxy, method, arguments) ->
                                switch (method.getName()) {
                                    case "getFollowerId" -> follower;
                                    case "getCallId" -> nextCall;
                                    case "getCallIdComparator" -> Comparator.<Long>naturalOrder();
                                    case "hashCode" -> System.identityHashCode(proxy);
                                    case "equals" -> proxy == arguments[0];
                                    default -> throw new AssertionError(method);
                                });
        appenders.removeIf(former -> former.getFollowerId().equals(follower));
        appenders.add(appender);
        return appender;
    }

    private void reply(LogAppender from, long call, long term, AppendResult result) {
        lead.onReply(
                from,
                AppendEntriesReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(call))
                        .setTerm(term)
                        .setResult(result)
                        .build());
    }

    private RaftServer.Division division() {
        DivisionInfo info =
                fake(
                        DivisionInfo.class,
                        (_, method, _) -> method.getName().equals("isLeader") ? isLeader : TERM);
        RaftConfiguration conf =
                fake(
                        RaftConfiguration.class,
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "getCurrentPeers" -> voters;
                                    case "getPreviousPeers" -> formerVoters;
                                    case "getAllPeers" -> {
                                        List<RaftPeer> all = new ArrayList<>(voters);
                                        all.addAll(formerVoters);
                                        yield all;
                                    }
                                    default -> throw new AssertionError(method);
                                });
        return fake(
                RaftServer.Division.class,
                (_, method, _) ->
                        switch (method.getName()) {
                            case "getInfo" -> info;
                            case "getRaftConf" -> conf;
                            case "getId" -> RaftPeerId.valueOf("node1");
                            default -> throw new AssertionError(method);
                        });
    }

    private static <T> T fake(Class<T> type, InvocationHandler answers) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }
}
