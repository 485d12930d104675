package io.ashlar.metadata.ratis.server;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that a follower acknowledges only entries that are durable in its log. Ratis 3.3.0
 * acknowledges more in two known cases:
 *
 * <ul>
 *   <li>It treats an append as a duplicate of one in flight if both start at the same entry, even
 *       if the second is longer, and acknowledges the longer one without writing it.
 *       (RatisProperties turns that option off; this class is a second safeguard.)
 *   <li>Without that option it acknowledges an append whose entries are all in memory, although
 *       their first append may still be waiting for its fsync.
 * </ul>
 *
 * <p>The leader counts such a reply towards the majority. A committed command could then be lost
 * with one node, and the follower would never catch up. This class turns a false acknowledgement
 * into an inconsistency reply, which makes the leader resend the entries.
 */
record AppendGuard(RaftServer server) {
    private static final Logger LOG = LoggerFactory.getLogger(AppendGuard.class);

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        RaftServer.Division division =
                GuardedServer.division(server, request.getServerRequest().getRaftGroupId());
        CompletableFuture<AppendEntriesReplyProto> answer =
                request.getEntriesCount() == 0 ? send(request) : sendAtomically(request, division);
        return answer.thenApply(reply -> check(request, reply, division.getRaftLog()));
    }

    /**
     * Ratis checks the term under its lock, but changes the log after releasing it. Meanwhile the
     * node may vote, or store and commit entries of a newer term, which the append would replace.
     * So this method holds that lock throughout; Ratis only queues the write.
     *
     * <p>A change of role waits for threads that need the lock, so a heartbeat causes it first.
     */
    private CompletableFuture<AppendEntriesReplyProto> sendAtomically(
            AppendEntriesRequestProto request, RaftServer.Division division) throws IOException {
        DivisionInfo info = division.getInfo();
        if (!info.isFollower()) {
            var _ = send(request.toBuilder().clearEntries().build());
            ListenerTimer.stop(division);
        }
        synchronized (division) {
            if ((info.isLeader() || info.isCandidate())
                    && request.getLeaderTerm() >= info.getCurrentTerm()) {
                throw new IOException(server.getId() + " is not a follower yet");
            }
            TermIndex last = lastEntry(request);
            return division.getRaftConf().getLogEntryIndex() > last.getIndex()
                            && division.getRaftLog().contains(last)
                    ? sendAsHeartbeat(request, last)
                    : send(request);
        }
    }

    /**
     * For entries that the log already has. Ratis would forget all later configurations, although
     * they stay in the log.
     */
    private CompletableFuture<AppendEntriesReplyProto> sendAsHeartbeat(
            AppendEntriesRequestProto request, TermIndex last) throws IOException {
        return send(request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build())
                .thenApply(reply -> {
                    var answer = reply.toBuilder().setIsHearbeat(false);
                    if (reply.getResult() == AppendResult.SUCCESS) {
                        answer.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
                    }
                    return answer.build();
                });
    }

    private static TermIndex lastEntry(AppendEntriesRequestProto request) {
        return TermIndex.valueOf(request.getEntriesList().getLast());
    }

    private CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto request)
            throws IOException {
        return server.appendEntriesAsync(withSafeCommit(request));
    }

    /**
     * Limits the commit index of an append at the start of the log to its own entries. Ratis would
     * commit one more, which may be of another term. The follower could then never replace it, and
     * would never catch up.
     */
    private static AppendEntriesRequestProto withSafeCommit(AppendEntriesRequestProto request) {
        long last = request.getEntriesCount() - 1L;
        return request.hasPreviousLog() || request.getLeaderCommit() <= last
                ? request
                : request.toBuilder().setLeaderCommit(last).build();
    }

    private static AppendEntriesReplyProto check(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, RaftLog log) {
        if (reply.getResult() != AppendResult.SUCCESS) {
            return reply;
        }
        return checkEntries(request, withDurableCommit(reply, log), log);
    }

    /**
     * Ratis reports the requested commit index, even if the log is not durable up to it. The leader
     * takes the reported index as matched ({@link PromptAppender}).
     */
    private static AppendEntriesReplyProto withDurableCommit(
            AppendEntriesReplyProto reply, RaftLog log) {
        long committed = log.getLastCommittedIndex();
        return reply.getFollowerCommit() <= committed
                ? reply
                : reply.toBuilder().setFollowerCommit(committed).build();
    }

    private static AppendEntriesReplyProto checkEntries(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, RaftLog log) {
        if (request.getEntriesCount() == 0) {
            return reply;
        }
        TermIndex last = lastEntry(request);
        if (holds(log, last)) {
            return reply;
        }
        long nextIndex = Math.min(log.getNextIndex(), log.getFlushIndex() + 1);
        LOG.debug(
                "the log holds entries before {} only, not up to {} as it was to be confirmed",
                nextIndex,
                last.getIndex());
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(nextIndex)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    /** Entries covered by a snapshot may already be purged. */
    private static boolean holds(RaftLog log, TermIndex last) {
        return last.getIndex() <= log.getSnapshotIndex()
                || (last.getIndex() <= log.getFlushIndex() && log.contains(last));
    }
}
