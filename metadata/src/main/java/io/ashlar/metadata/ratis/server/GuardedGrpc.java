package io.ashlar.metadata.ratis.server;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis's gRPC transport, with {@link GuardedServer} for incoming requests and {@link
 * PromptAppender} for outgoing appends. Ratis instantiates it by name.
 */
public final class GuardedGrpc implements RpcType {
    @Override
    public String name() {
        return GuardedGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Appenders appenders = Appenders.of(parameters);
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(
                        GuardedServer.around(
                                server,
                                appenders.lead(),
                                SilentPeers.of(parameters),
                                StaleLog.of(parameters)::report));
            }

            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                return new PromptAppender(server, state, follower, appenders);
            }
        };
    }
}
