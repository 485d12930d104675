package io.ashlar.metadata.ratis.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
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
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower each new commit index immediately, in a heartbeat. Ratis 3.3 sends it only with
 * the next entry, and so appends an entry of its own after each commit. That cost every command a
 * second fsync on all nodes, and a request through a follower waited for both (ADR 1).
 *
 * <p>A follower applies only entries that are both durable there and committed, however it learns
 * the commit index. Two events advance that bound, and each wakes this appender: an entry that the
 * follower has acknowledged is committed ({@link Appenders#onCommitted}), or the follower
 * acknowledges an entry that was committed without it.
 *
 * <p>A read waits for the reply to a request sent after it. Ratis triggers that heartbeat with a
 * flag, which any outgoing request clears, even one built earlier, so a read right after a commit
 * waited for the next regular heartbeat. This class remembers the call id instead.
 *
 * <p>If a connection fails after entries were sent, Ratis does not send them again, and replies to
 * heartbeats do not advance the match index. Only a later entry would, but a leader accepts none
 * until the first of its term is committed. This class sends the last entry again.
 */
final class PromptAppender extends GrpcLogAppender {
    /** Ratis updates the match index just after it has removed the pending request. */
    private static final long RESEND_MILLIS = 100;

    private final Appenders appenders;

    /** The newest commit index sent to the follower. Used by the appender's own thread. */
    private long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;

    /** Since when sent entries are neither in flight nor acknowledged. Used by the same thread. */
    private @Nullable Timestamp unacknowledgedSince;

    /** A read waits for the answer to a request with this number or a later one. */
    private final AtomicLong awaitedCall = new AtomicLong(-1);

    PromptAppender(
            RaftServer.Division server,
            LeaderState leaderState,
            FollowerInfo follower,
            Appenders appenders) {
        super(server, new ObservedState(leaderState, appenders.lead()), follower);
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

    /**
     * Wraps the leader's state. Every reply also goes to the pending leadership confirmations, and
     * may advance the match index.
     */
    private record ObservedState(LeaderState state, LeadershipCheck lead) implements LeaderState {
        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            lead.onReply(appender, reply);
            if (reply.getResult() != AppendResult.NOT_LEADER) {
                matchCommitted(appender, reply.getFollowerCommit());
            }
            state.onAppendEntriesReply(appender, reply);
        }

        /**
         * Advances the match index to what both nodes have committed. Ratis advances it only when
         * entries are acknowledged, and a follower refuses entries that it has committed. After a
         * lost acknowledgement or a failed join, the next join or transfer of leadership would wait
         * for a new command. This commits nothing, since it stops at the leader's commit index.
         */
        private void matchCommitted(LogAppender appender, long followerCommit) {
            FollowerInfo follower = appender.getFollower();
            long committed =
                    Math.min(followerCommit, appender.getRaftLog().getLastCommittedIndex());
            if (follower.updateMatchIndex(Math.min(committed, follower.getNextIndex() - 1))) {
                state.onFollowerSuccessAppendEntries(follower);
            }
        }

        @Override
        public void restart(LogAppender appender) {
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

        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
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

    /** While entries are in flight a heartbeat adds nothing; their reply wakes this appender. */
    private boolean hasNewCommit() {
        return committedThere() > sentCommitIndex && !hasPendingDataRequests();
    }

    /** Called only by {@link LeadershipCheck}, for the first call id whose reply counts. */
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

    private boolean isResendDue() {
        TermIndex last = getRaftLog().getLastEntryTermIndex();
        if (last == null
                || getFollower().getMatchIndex() >= last.getIndex()
                || getFollower().getNextIndex() <= last.getIndex()
                || hasPendingDataRequests()) {
            unacknowledgedSince = null;
            return false;
        }
        if (unacknowledgedSince == null) {
            unacknowledgedSince = Timestamp.currentTime();
        }
        return unacknowledgedSince.elapsedTimeMs() >= RESEND_MILLIS;
    }

    @Override
    public long getWaitTimeMs() {
        long millis = super.getWaitTimeMs();
        return unacknowledgedSince == null ? millis : Math.min(millis, RESEND_MILLIS);
    }

    @Override
    public boolean shouldSendAppendEntries() {
        return isResendDue() || hasNewCommit() || isAwaited() || super.shouldSendAppendEntries();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (isResendDue()) {
            getFollower().setNextIndex(getRaftLog().getNextIndex() - 1);
            unacknowledgedSince = null;
        }
        boolean hasNewCommit = hasNewCommit();
        if (hasNewCommit) {
            sentCommitIndex =
                    committedThere(); // once per commit, or heartbeats would starve the entries
        }
        boolean isAwaited = awaitedCall.get() >= callId;
        return super.newAppendEntriesRequest(callId, heartbeat || hasNewCommit || isAwaited);
    }
}
