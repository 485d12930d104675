package io.ashlar.metadata.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader has been silent for the minimum election timeout. Ratis
 * 3.3 sleeps for a whole random timeout before it checks, so it takes one to two timeouts to
 * notice, and two followers that check at the same moment split the vote. Here followers take
 * turns. A requested election skips Ratis's pre-vote, so this class runs its own: a majority must
 * have lost the leader too, and a single disconnected node cannot depose it.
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
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /**
     * @param silence leader silence after which the first follower starts an election; at least
     *     Ratis's minimum timeout, within which voters reject pre-votes
     */
    EarlyElection(RaftServer server, RaftServer.Division division, Duration silence) {
        this.server = server;
        this.division = division;
        this.silence = silence;
    }

    /** Call often; requests pre-votes when it is this follower's turn. */
    void check() {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        if (isAsking.get() || !info.isFollower() || leader == null) {
            return;
        }
        RoleInfoProto role = info.getRoleInfoProto();
        if (!role.hasFollowerInfo()
                || !isDue(
                        role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs(), leader)) {
            return;
        }
        RaftConfiguration conf = division.getRaftConf();
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last != null
                && conf.getPreviousPeers().isEmpty()
                && isAsking.compareAndSet(false, true)) {
            ask(leader, conf.getCurrentPeers(), info.getCurrentTerm(), last);
        }
    }

    private boolean isDue(long silentMillis, RaftPeerId leader) {
        List<RaftPeerId> voters =
                division.getRaftConf().getCurrentPeers().stream().map(RaftPeer::getId).toList();
        return silentMillis >= dueMillis(silence, server.getId(), leader, voters);
    }

    /**
     * The leader silence after which a follower starts an election, in milliseconds; never for a
     * listener.
     */
    static long dueMillis(
            Duration silence, RaftPeerId self, RaftPeerId leader, Collection<RaftPeerId> voters) {
        if (!voters.contains(self)) {
            return Long.MAX_VALUE;
        }
        String name = self.toString();
        long before =
                voters.stream()
                        .filter(voter -> !voter.equals(leader))
                        .filter(voter -> voter.toString().compareTo(name) < 0)
                        .count();
        return silence.plus(TURN.multipliedBy(before)).toMillis();
    }

    private void ask(RaftPeerId leader, Collection<RaftPeer> voters, long term, TermIndex last) {
        AtomicInteger votes = new AtomicInteger(1);
        int majority = voters.size() / 2 + 1;
        List<RaftPeerId> others =
                voters.stream()
                        .map(RaftPeer::getId)
                        .filter(voter -> !voter.equals(leader) && !voter.equals(server.getId()))
                        .toList();
        AtomicInteger open = new AtomicInteger(others.size());
        if (others.isEmpty()) {
            isAsking.set(false); // with two voters, no majority exists without the leader
        }
        for (RaftPeerId other : others) {
            Thread.ofVirtual()
                    .name("metadata-prevote-" + other)
                    .start(() -> {
                        if (isGranted(other, term, last) && votes.incrementAndGet() == majority) {
                            startElection(leader, last);
                        }
                        if (open.decrementAndGet() == 0) {
                            isAsking.set(false);
                        }
                    });
        }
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
