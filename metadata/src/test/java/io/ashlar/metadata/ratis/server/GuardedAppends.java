package io.ashlar.metadata.ratis.server;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;

/** Lets tests of other packages deliver an append as the network does. */
public final class GuardedAppends {
    private GuardedAppends() {}

    public static AppendEntriesReplyProto deliver(
            RaftServer server, AppendEntriesRequestProto request) throws IOException {
        return new AppendGuard(server).append(request).join();
    }
}
