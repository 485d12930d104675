package io.ashlar.metadata.ratis.server;

import io.ashlar.metadata.engine.EngineException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Confirms this node's leadership with a majority of the voters after a read index is requested.
 * Ratis 3.3 does so only if something was committed since its last check, and lets a read use
 * replies to heartbeats sent before it arrived. A partitioned or paused leader would thus serve
 * stale reads until it steps down. Ratis's own check is off (see RatisProperties), and every read
 * index passes through this class.
 *
 * <p>It costs one heartbeat per voter, shared by concurrent readers, and no write. Thread-safe.
 */
public final class LeadershipCheck {
    private static final long TIMEOUT_MILLIS = 2_000;

    private final Set<LogAppender> appenders;
    private final Set<Round> open = ConcurrentHashMap.newKeySet();

    /**
     * @param appenders the running appenders
     */
    public LeadershipCheck(Set<LogAppender> appenders) {
        this.appenders = appenders;
    }

    private static final class Round {
        final RaftServer.Division division;
        final long term;

        /** Each appender's first call id after the request. */
        final Map<LogAppender, Long> firstCalls = new ConcurrentHashMap<>();

        final Set<RaftPeerId> confirmed = ConcurrentHashMap.newKeySet();
        final CompletableFuture<Void> done = new CompletableFuture<>();

        Round(RaftServer.Division division) {
            this.division = division;
            this.term = division.getInfo().getCurrentTerm();
            confirmed.add(division.getId());
        }

        void look() {
            RaftConfiguration conf = division.getRaftConf();
            if (isMajority(conf.getCurrentPeers())
                    && (conf.getPreviousPeers().isEmpty() || isMajority(conf.getPreviousPeers()))) {
                done.complete(null);
            }
        }

        private boolean isMajority(Collection<RaftPeer> voters) {
            long votes = voters.stream().filter(v -> confirmed.contains(v.getId())).count();
            return 2 * votes > voters.size();
        }
    }

    /**
     * Completes when a majority has confirmed this node's leadership after this call. Completes
     * immediately if it is not the leader: a node elected after this call commits an entry before
     * it serves a read index, and a follower serves none.
     */
    public CompletableFuture<Void> confirm(RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.completedFuture(null);
        }
        Round round = new Round(division);
        open.add(round);
        RaftConfiguration conf = division.getRaftConf();
        for (LogAppender appender : appenders) {
            if (isVoter(conf, appender.getFollowerId())) {
                ask(round, appender);
            }
        }
        round.look();
        return round.done
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> open.remove(round))
                .exceptionallyCompose(_ ->
                        CompletableFuture.failedFuture(
                                new EngineException("no majority confirms that this node leads")));
    }

    /** Also triggers the heartbeat. */
    private static long ask(Round round, LogAppender appender) {
        return round.firstCalls.computeIfAbsent(appender, LogAppender::getCallId);
    }

    private static boolean isVoter(RaftConfiguration conf, RaftPeerId node) {
        return conf.getAllPeers().stream().anyMatch(peer -> peer.getId().equals(node));
    }

    /** A follower that lacks entries confirms as well as one that has all. */
    public void onReply(LogAppender appender, AppendEntriesReplyProto reply) {
        if (open.isEmpty() || reply.getResult() == AppendResult.NOT_LEADER) {
            return;
        }
        for (Round round : open) {
            // An appender that started after the round began is asked now.
            long first = ask(round, appender);
            long call = reply.getServerReply().getCallId();
            if (reply.getTerm() == round.term
                    && appender.getCallIdComparator().compare(call, first) >= 0
                    && round.confirmed.add(appender.getFollowerId())) {
                round.look();
            }
        }
    }
}
