package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.metadata.engine.Voter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;

/** Derives the engine's status from Ratis. */
final class Statuses {
    /** Contact is lost after this many maximum election timeouts without a message. */
    private static final int TIMEOUTS_IN_TOUCH = 2;

    private Statuses() {}

    static EngineStatus of(RaftServer.Division division, Duration electionMax, boolean isStale) {
        DivisionInfo info = division.getInfo();
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return new EngineStatus(
                role(info),
                RatisEngine.leaderOf(division),
                info.getCurrentTerm(),
                division.getRaftLog().getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                division.getRaftLog().getFlushIndex(),
                snapshot == null ? -1 : snapshot.getIndex(),
                Peers.fromRatis(division.getRaftConf().getCurrentPeers()),
                canVote(division),
                !isStale && isInTouch(division, silenceMillisMax(electionMax)));
    }

    /** Whether another node is the leader, or has recent contact with one. */
    static boolean hasLeader(RoleInfoProto role, Duration electionMax) {
        ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
        return role.hasLeaderInfo()
                || (!leader.getId().getId().isEmpty()
                        && leader.getLastRpcElapsedTimeMs() <= silenceMillisMax(electionMax));
    }

    /**
     * A new voter cannot replace a failed one while the former configuration still counts, nor
     * before its engine has restarted with a vote.
     */
    private static boolean canVote(RaftServer.Division division) {
        RaftConfiguration conf = division.getRaftConf();
        RaftPeer self = conf.getPeer(division.getId(), RaftPeerRole.FOLLOWER);
        Role role = role(division.getInfo());
        return self != null
                && role != Role.LISTENER
                && role != Role.STOPPED
                && (conf.getPreviousPeers().isEmpty() || conf.getPreviousPeers().contains(self));
    }

    private static long silenceMillisMax(Duration electionMax) {
        return electionMax.multipliedBy(TIMEOUTS_IN_TOUCH).toMillis();
    }

    private static Role role(DivisionInfo info) {
        if (!info.isAlive()) {
            return Role.STOPPED;
        }
        RaftPeerRole role = info.getCurrentRole();
        return switch (role) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case CANDIDATE -> Role.CANDIDATE;
            case LISTENER -> Role.LISTENER;
            default -> Role.STOPPED;
        };
    }

    private static boolean isInTouch(RaftServer.Division division, long silenceMillisMax) {
        DivisionInfo info = division.getInfo();
        if (!info.isAlive()) {
            return false;
        }
        RoleInfoProto role = info.getRoleInfoProto();
        if (role.hasLeaderInfo()) {
            Set<NodeId> heard = heard(division, role, silenceMillisMax);
            List<Voter> voters = Peers.fromRatis(division.getRaftConf().getCurrentPeers());
            long votes = voters.stream().filter(voter -> heard.contains(voter.node())).count();
            return 2 * votes > voters.size();
        }
        return role.hasFollowerInfo()
                && info.getLeaderId() != null
                && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()
                        <= silenceMillisMax;
    }

    /** An engine that is restarting, as after a change of its vote, reports no problem. */
    static LeaderContact leaderContact(RaftServer.Division division, Predicate<NodeId> isDown) {
        DivisionInfo info = division.getInfo();
        if (info.getLifeCycleState() != LifeCycle.State.RUNNING) {
            return LeaderContact.UNKNOWN;
        }
        RoleInfoProto role = info.getRoleInfoProto();
        if (role.hasLeaderInfo()) {
            return contactOfLeader(division, role, isDown);
        }
        RaftPeerId leader = info.getLeaderId();
        if (!role.hasFollowerInfo() || leader == null) {
            return LeaderContact.NO_LEADER;
        }
        long silenceMillis = role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
        return new LeaderContact(
                false,
                TimeUnit.MILLISECONDS.toNanos(silenceMillis),
                !isDown.test(Peers.node(leader)),
                Optional.of(Peers.node(leader)));
    }

    private static LeaderContact contactOfLeader(
            RaftServer.Division division, RoleInfoProto role, Predicate<NodeId> isDown) {
        Map<NodeId, Long> silenceMillis = new HashMap<>();
        silenceMillis.put(Peers.node(division.getId()), 0L);
        for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
            silenceMillis.put(
                    Peers.node(RaftPeerId.valueOf(follower.getId().getId())),
                    follower.getLastRpcElapsedTimeMs());
        }
        List<NodeId> voters =
                division.getRaftConf().getCurrentPeers().stream()
                        .map(voter -> Peers.node(voter.getId()))
                        .toList();
        long ofMajority =
                voters.stream()
                        .mapToLong(voter -> silenceMillis.getOrDefault(voter, Long.MAX_VALUE))
                        .sorted()
                        .skip(voters.size() / 2)
                        .findFirst()
                        .orElse(0);
        return new LeaderContact(
                true,
                TimeUnit.MILLISECONDS.toNanos(ofMajority),
                2 * voters.stream().filter(isDown).count() < voters.size());
    }

    /** On the leader: itself, and the voters and listeners that have replied recently. */
    private static Set<NodeId> heard(
            RaftServer.Division division, RoleInfoProto role, long silenceMillisMax) {
        TreeSet<NodeId> heard = new TreeSet<>();
        heard.add(Peers.node(division.getId()));
        for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
            if (follower.getLastRpcElapsedTimeMs() <= silenceMillisMax) {
                heard.add(Peers.node(RaftPeerId.valueOf(follower.getId().getId())));
            }
        }
        return heard;
    }

    static boolean isFollowing(RaftServer.Division division, Duration electionMax, NodeId node) {
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        // A leader that has no majority, or was paused itself, cannot judge its followers.
        long silenceMillisMax = silenceMillisMax(electionMax);
        return !role.hasLeaderInfo()
                || heard(division, role, silenceMillisMax).contains(node)
                || !isInTouch(division, silenceMillisMax);
    }
}
