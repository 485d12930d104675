package io.ashlar.metadata.ratis;

import io.ashlar.metadata.ratis.server.SilentPeers;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader has been silent for the minimum election timeout. Ratis
 * 3.3 sleeps for a whole random timeout before it checks, so it takes one to two timeouts to
 * notice, and two followers that check at the same moment split the vote. Here followers take
 * turns. A requested election skips Ratis's pre-vote, so this class runs its own: a majority must
 * have lost the leader too, and a single disconnected node cannot depose it.
 *
 * <p>Nothing waits for a silent voter: it has no turn, and the others are asked again while its
 * answer is outstanding. Under the fast failover timers, the turns begin when the leader stops
 * answering heartbeats ({@link SilentPeers}).
 *
 * <p>Elections are always safe; this only saves time, and Ratis's own timeouts still apply. Polled
 * by the watchdog's thread; pre-votes are requested on separate threads.
 */
final class EarlyElection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

    /** The delay between the turns of successive followers. */
    private static final Duration TURN = Duration.ofMillis(300);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Duration silence;
    private final SilentPeers silent;

    /** The voters whose answer is outstanding. */
    private final Set<RaftPeerId> asked = ConcurrentHashMap.newKeySet();

    /** Null while it is not this follower's turn. */
    private volatile @Nullable Round round;

    /** Since when the heartbeats have shown the leader as failed. */
    private @Nullable Timestamp failedSince;

    /** The pre-votes for one term and log. */
    private record Round(RaftPeerId leader, long term, TermIndex last, Set<RaftPeerId> granted) {}

    /**
     * @param silence leader silence after which the first follower starts an election; at least
     *     Ratis's minimum timeout, within which voters reject pre-votes
     */
    EarlyElection(
            RaftServer server, RaftServer.Division division, Duration silence, SilentPeers silent) {
        this.silent = silent;
        this.server = server;
        this.division = division;
        this.silence = silence;
    }

    /** Call often; requests pre-votes when it is this follower's turn. */
    void check() {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        RaftConfiguration conf = division.getRaftConf();
        if (!info.isFollower() || leader == null || !conf.getPreviousPeers().isEmpty()) {
            round = null;
            failedSince = null;
            return;
        }
        List<RaftPeerId> voters = conf.getCurrentPeers().stream().map(RaftPeer::getId).toList();
        TermIndex last =
                isDue(info, leader, voters) ? division.getRaftLog().getLastEntryTermIndex() : null;
        if (last == null) {
            round = null;
            return;
        }
        Round present = round;
        if (present == null
                || present.term != info.getCurrentTerm()
                || !present.last.equals(last)) {
            present = new Round(leader, info.getCurrentTerm(), last, ConcurrentHashMap.newKeySet());
            round = present;
        }
        for (RaftPeerId voter : voters) {
            if (!voter.equals(leader)
                    && !voter.equals(server.getId())
                    && !present.granted.contains(voter)
                    && asked.add(voter)) {
                ask(voter, present, voters.size() / 2);
            }
        }
    }

    private boolean isDue(DivisionInfo info, RaftPeerId leader, List<RaftPeerId> voters) {
        RoleInfoProto role = info.getRoleInfoProto();
        long silentMillis =
                role.hasFollowerInfo()
                        ? role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()
                        : 0;
        if (silent.hasFailed(leader)) {
            if (failedSince == null) {
                failedSince = Timestamp.currentTime();
            }
            silentMillis = Math.max(silentMillis, silence.toMillis() + failedSince.elapsedTimeMs());
        } else {
            failedSince = null;
        }
        return silentMillis >= silence.toMillis()
                && silentMillis
                        >= dueMillis(silence, server.getId(), leader, voters, silent::isSilent);
    }

    /**
     * The leader silence after which a follower starts an election, in milliseconds; never for a
     * listener.
     */
    static long dueMillis(
            Duration silence,
            RaftPeerId self,
            RaftPeerId leader,
            Collection<RaftPeerId> voters,
            Predicate<RaftPeerId> isSilent) {
        if (!voters.contains(self)) {
            return Long.MAX_VALUE;
        }
        String name = self.toString();
        long before =
                voters.stream()
                        .filter(voter -> !voter.equals(leader))
                        .filter(voter -> voter.toString().compareTo(name) < 0)
                        .filter(isSilent.negate())
                        .count();
        return silence.plus(TURN.multipliedBy(before)).toMillis();
    }

    /**
     * @param needed the votes of others that make a majority
     */
    @SuppressWarnings("ReferenceEquality") // a later round may have equal fields
    private void ask(RaftPeerId voter, Round asking, int needed) {
        Thread.ofVirtual()
                .name("metadata-prevote-" + voter)
                .start(() -> {
                    boolean isGranted = isGranted(voter, asking.term, asking.last);
                    asked.remove(voter);
                    if (isGranted
                            && asking.granted.add(voter)
                            && asking.granted.size() >= needed
                            && round == asking) {
                        round = null;
                        startElection(asking.leader, asking.last);
                    }
                });
    }

    private boolean isGranted(RaftPeerId voter, long term, TermIndex last) {
        try {
            return server.getServerRpc()
                    .requestVote(
                            RequestVoteRequestProto.newBuilder()
                                    .setServerRequest(from(server.getId(), voter))
                                    .setCandidateTerm(term)
                                    .setCandidateLastEntry(last.toProto())
                                    .setPreVote(true)
                                    .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | RuntimeException e) {
            LOG.debug("no vote of {}: {}", voter, e.toString());
            return false;
        }
    }

    /**
     * Starts the election as if the leader had transferred leadership; rejected if the leader has
     * changed.
     */
    private void startElection(RaftPeerId leader, TermIndex last) {
        LOG.info("{} is silent, {} starts an election", leader, server.getId());
        try {
            server.startLeaderElection(
                    StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(from(leader, server.getId()))
                            .setLeaderLastEntry(last.toProto())
                            .build());
        } catch (IOException | RuntimeException e) {
            LOG.info("the election was not started: {}", e.toString());
        }
    }

    private RaftRpcRequestProto from(RaftPeerId requestor, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(requestor.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                                .setId(division.getMemberId().getGroupId().toByteString()))
                .build();
    }
}
