package io.ashlar.metadata.ratis.server;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for Ratis's server, for requests from other nodes: appends pass {@link AppendGuard},
 * pre-votes pass {@link SilentPeers}, and a read index waits for {@link LeadershipCheck}.
 */
public final class GuardedServer implements InvocationHandler {
    private final RaftServer server;
    private final AppendGuard appends;
    private final LeadershipCheck lead;
    private final LongConsumer leaderCommits;
    private final SilentPeers silent;

    private GuardedServer(
            RaftServer server,
            LeadershipCheck lead,
            SilentPeers silent,
            LongConsumer leaderCommits) {
        this.server = server;
        this.appends = new AppendGuard(server);
        this.lead = lead;
        this.silent = silent;
        this.leaderCommits = leaderCommits;
    }

    /**
     * @param leaderCommits gets the commit indexes in each append, even if its entries do not fit
     */
    static RaftServer around(
            RaftServer server,
            LeadershipCheck lead,
            SilentPeers silent,
            LongConsumer leaderCommits) {
        return (RaftServer)
                Proxy.newProxyInstance(
                        RaftServer.class.getClassLoader(),
                        new Class<?>[] {RaftServer.class},
                        new GuardedServer(server, lead, silent, leaderCommits));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        Object asked = arguments == null || arguments.length != 1 ? null : arguments[0];
        checkReceiver(asked);
        if (asked instanceof ReadIndexRequestProto request) {
            return readIndex(request);
        }
        if (asked instanceof AppendEntriesRequestProto request) {
            request.getCommitInfosList()
                    .forEach(info -> leaderCommits.accept(info.getCommitIndex()));
            return appends.append(request);
        }
        if (asked instanceof InstallSnapshotRequestProto request) {
            return server.installSnapshot(withoutOutdatedConfiguration(request));
        }
        Object result;
        try {
            result = method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
        if (asked instanceof RequestVoteRequestProto request
                && result instanceof RequestVoteReplyProto reply) {
            return silent.review(
                    division(server, request.getServerRequest().getRaftGroupId()), request, reply);
        }
        return result;
    }

    /** Ratis adopts the configuration in a chunk of a snapshot even if it refuses the chunk. */
    private InstallSnapshotRequestProto withoutOutdatedConfiguration(
            InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division division =
                division(server, request.getServerRequest().getRaftGroupId());
        boolean isInstalled =
                request.getSnapshotChunk().getTermIndex().getIndex()
                        <= division.getRaftLog().getLastCommittedIndex();
        boolean isOlder =
                request.getLastRaftConfigurationLogEntryProto().getIndex()
                        < division.getRaftConf().getLogEntryIndex();
        boolean isOutdated =
                request.getLeaderTerm() < division.getInfo().getCurrentTerm()
                        || (isInstalled && isOlder);
        return isOutdated
                ? request.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : request;
    }

    /**
     * An address may have been reassigned to another node. Answering a request meant for that node
     * would count one log twice.
     */
    private void checkReceiver(@Nullable Object asked) throws IOException {
        RaftRpcRequestProto request = header(asked);
        if (request != null && !request.getReplyId().equals(server.getId().toByteString())) {
            throw new IOException(
                    "this is "
                            + server.getId()
                            + ", not "
                            + request.getReplyId().toStringUtf8()
                            + ", which has moved");
        }
    }

    /** Sender and receiver of a request between servers; null for anything else. */
    public static @Nullable RaftRpcRequestProto header(@Nullable Object asked) {
        return switch (asked) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            case null, default -> null;
        };
    }

    private CompletableFuture<ReadIndexReplyProto> readIndex(ReadIndexRequestProto request)
            throws IOException {
        CompletableFuture<Void> confirmed =
                lead.confirm(division(server, request.getServerRequest().getRaftGroupId()));
        // Asynchronous: the confirmation completes on the thread that handles a follower's reply.
        return confirmed.thenComposeAsync(
                _ -> {
                    try {
                        return server.readIndexAsync(request);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    static RaftServer.Division division(RaftServer server, RaftGroupIdProto group)
            throws IOException {
        return server.getDivision(RaftGroupId.valueOf(group.getId()));
    }
}
