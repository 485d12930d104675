package io.ashlar.metadata.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a node vote whose log ends in the joint configuration that gives it a vote. Ratis starts
 * such a server without a role, and it refuses to vote until a leader reaches it. If its vote is
 * needed, as that of the second voter is, no leader is ever elected.
 */
final class NewVoter {
    private NewVoter() {}

    /** Whether this node has a vote in the new part of its log's newest configuration. */
    static boolean isNamed(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(voter -> voter.getId().equals(division.getId()));
    }

    /** Call it when the server has started. Ratis has no public way to do this. */
    static void startAsFollower(RaftServer.Division division) {
        // Ratis holds this lock when the first append ends the state STARTING.
        synchronized (division) {
            if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
                    || !isNamed(division)) {
                return;
            }
            try {
                Method start =
                        division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
                start.setAccessible(true);
                start.invoke(division, RaftPeerRole.FOLLOWER);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("unsupported version of Ratis", e);
            }
        }
    }
}
