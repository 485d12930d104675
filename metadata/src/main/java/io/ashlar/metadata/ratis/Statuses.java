package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.EngineStatus.Role;
import io.ashlar.metadata.engine.Voter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;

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
