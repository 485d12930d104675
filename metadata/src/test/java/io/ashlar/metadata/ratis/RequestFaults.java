package io.ashlar.metadata.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Ratis's injection points for requests between nodes. */
final class RequestFaults {
    static final String APPEND = "RaftServerImpl.appendEntries";
    static final String VOTE = "RaftServerImpl.requestVote";

    /** On the thread of an append, just after it has changed the log. */
    static final String APPENDED = APPEND + ".logComplete";

    private RequestFaults() {}

    static void loseRequests(String kind, CodeInjectionForTesting.Code isLost) {
        CodeInjectionForTesting.put(
                kind,
                (to, from, arguments) -> {
                    if (isLost.execute(to, from, arguments)) {
                        throw new IllegalStateException("the request is lost");
                    }
                    return true;
                });
    }

    static boolean hasEntries(Object[] arguments) {
        return arguments[arguments.length - 1] instanceof AppendEntriesRequestProto request
                && request.getEntriesCount() > 0;
    }
}
