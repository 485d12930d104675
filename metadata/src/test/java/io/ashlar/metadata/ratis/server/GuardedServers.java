package io.ashlar.metadata.ratis.server;

import java.util.Set;
import org.apache.ratis.server.RaftServer;

/** Lets tests of other packages deliver requests as the network does. */
public final class GuardedServers {
    private GuardedServers() {}

    public static RaftServer around(RaftServer server) {
        return GuardedServer.around(
                server, new LeadershipCheck(Set.of()), new SilentPeers(), _ -> {});
    }
}
