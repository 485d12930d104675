package io.ashlar.metadata.ratis;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;

/**
 * Tells a follower at once what is committed, by a heartbeat. Ratis 3.3 tells it only together with
 * the next entry, and so writes one of its own after each commit. Every command cost a second fsync
 * on all nodes by that, and who had asked a follower waited for both (ADR 1).
 *
 * <p>A follower applies no more than what it has on stable storage and the leader says is
 * committed, whatever brings the word. There is news for it in two cases, and each wakes this
 * appender: something is committed that it has confirmed already ({@link Appenders#onCommitted}),
 * or it confirms what the others have committed without it (its answer).
 *
 * <p>Whoever reads waits for the answer to a request that left after the question. Ratis asks for
 * such a heartbeat by a flag, which is taken back when any request leaves, also one made before: so
 * a read right after a commit waited for the next regular heartbeat. Here its number is kept.
 */
final class PromptAppender extends GrpcLogAppender {
    private final Appenders appenders;

    /** The newest commit that the follower was told of. Used by the appender's own thread. */
    private long toldIndex = RaftLog.INVALID_LOG_INDEX;

    /** A read waits for the answer to a request with this number or a later one. */
    private final AtomicLong awaitedCall = new AtomicLong(-1);

    PromptAppender(
            RaftServer.Division server,
            LeaderState leaderState,
            FollowerInfo follower,
            Appenders appenders) {
        super(server, new ListenedTo(leaderState, appenders), follower);
        this.appenders = appenders;
    }

    @Override
    public void start() {
        appenders.add(this);
        super.start();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        appenders.remove(this);
        return super.stopAsync();
    }

    /** The leader's state, which is told of every answer; so is who waits for some. */
    private record ListenedTo(LeaderState state, Appenders appenders) implements LeaderState {
        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            appenders.lead().onReply(appender, reply);
            state.onAppendEntriesReply(appender, reply);
        }

        @Override
        public void restart(LogAppender appender) {
            appenders.onRestart();
            state.restart(appender);
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequestProto(
                FollowerInfo follower,
                List<LogEntryProto> entries,
                TermIndex previous,
                long callId) {
            return state.newAppendEntriesRequestProto(follower, entries, previous, callId);
        }

        @Override
        public void checkHealth(FollowerInfo follower) {
            state.checkHealth(follower);
        }

        @Override
        public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
            return state.onFollowerTerm(follower, followerTerm);
        }

        /**
         * A join waits for the follower's match index, which only a reply to entries reports. If
         * the follower has all entries from an earlier attempt, the join would block every
         * configuration change until the next command. What it has committed matches.
         */
        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
            if (state.isFollowerBootstrapping(follower)
                    && follower.updateMatchIndex(
                            Math.min(commitIndex, follower.getNextIndex() - 1))) {
                state.onFollowerSuccessAppendEntries(follower);
            }
            state.onFollowerCommitIndex(follower, commitIndex);
        }

        @Override
        public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
            state.onFollowerSuccessAppendEntries(follower);
        }

        @Override
        public boolean isFollowerBootstrapping(FollowerInfo follower) {
            return state.isFollowerBootstrapping(follower);
        }
    }

    /** Up to where the follower can apply, as far as this leader knows. */
    private long committedThere() {
        return Math.min(getRaftLog().getLastCommittedIndex(), getFollower().getMatchIndex());
    }

    /** A heartbeat beside entries that are on their way tells nothing; their answer comes here. */
    private boolean hasNews() {
        return committedThere() > toldIndex && !hasPendingDataRequests();
    }

    /** Only {@link LeadConfirmations} ask, each for the first answer that counts for it. */
    @Override
    public long getCallId() {
        long next = super.getCallId();
        awaitedCall.accumulateAndGet(next, Math::max);
        notifyLogAppender();
        return next;
    }

    private boolean isAwaited() {
        return awaitedCall.get() >= super.getCallId();
    }

    @Override
    public boolean shouldSendAppendEntries() {
        return hasNews() || isAwaited() || super.shouldSendAppendEntries();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        boolean hasNews = hasNews();
        if (hasNews) {
            toldIndex =
                    committedThere(); // once for each commit, or entries would never have a turn
        }
        boolean isAwaited = awaitedCall.get() >= callId;
        return super.newAppendEntriesRequest(callId, heartbeat || hasNews || isAwaited);
    }
}
