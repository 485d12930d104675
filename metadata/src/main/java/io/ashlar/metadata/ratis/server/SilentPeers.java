package io.ashlar.metadata.ratis.server;

import io.ashlar.metadata.failover.FailoverTimers;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The liveness of Raft's peers, according to the nodes' heartbeats. Ratis's own timeouts are fixed
 * when it starts, and a voter rejects pre-votes until they have passed. Under the fast failover
 * timers, a voter grants one as soon as the leader has stopped answering heartbeats.
 *
 * <p>Granting a pre-vote changes no Raft state, so safety does not depend on this. Thread-safe.
 */
public final class SilentPeers {
    private record Source(Predicate<RaftPeerId> isSilent, Supplier<FailoverTimers> timers) {}

    private volatile Source source = new Source(_ -> false, () -> FailoverTimers.STANDARD);

    /** Adds this to a server's parameters, which hand it to {@link GuardedGrpc}. */
    public Parameters addTo(Parameters parameters) {
        parameters.put(SilentPeers.class.getName(), this, SilentPeers.class);
        return parameters;
    }

    static SilentPeers of(Parameters server) {
        return server.getNonNull(SilentPeers.class.getName(), SilentPeers.class);
    }

    /** Until this is called, no peer is silent. */
    public void use(Predicate<RaftPeerId> isSilent, Supplier<FailoverTimers> timers) {
        source = new Source(isSilent, timers);
    }

    public boolean isSilent(RaftPeerId peer) {
        return source.isSilent.test(peer);
    }

    /** Whether a leader should be replaced without waiting for the election timeout. */
    public boolean hasFailed(RaftPeerId leader) {
        return source.timers.get() == FailoverTimers.FAST && isSilent(leader);
    }

    /** Grants a pre-vote that Ratis has rejected only because it still trusts a failed leader. */
    RequestVoteReplyProto review(
            RaftServer.Division division,
            RequestVoteRequestProto request,
            RequestVoteReplyProto reply) {
        if (!request.getPreVote()
                || reply.getServerReply().getSuccess()
                || reply.getShouldShutdown()) {
            return reply;
        }
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        boolean isGranted =
                info.isFollower()
                        && leader != null
                        && last != null
                        && division.getRaftConf().getPeer(candidate, RaftPeerRole.FOLLOWER) != null
                        && request.getCandidateTerm() >= info.getCurrentTerm()
                        && TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(last) >= 0
                        && hasFailed(leader);
        return isGranted
                ? reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(true))
                        .build()
                : reply;
    }
}
