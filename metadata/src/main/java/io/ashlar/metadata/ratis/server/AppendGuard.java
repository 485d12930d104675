package io.ashlar.metadata.ratis.server;

import java.io.IOException;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that a follower acknowledges only entries that are durable in its log. Ratis 3.3.0
 * acknowledges more in three known cases:
 *
 * <ul>
 *   <li>It treats an append as a duplicate of one in flight if both start at the same entry, even
 *       if the second is longer, and acknowledges the longer one without writing it.
 *       (RatisProperties turns that option off; this class is a second safeguard.)
 *   <li>Without that option it acknowledges an append whose entries are all in memory, although
 *       their first append may still be waiting for its fsync.
 *   <li>It replaces conflicting entries in memory at once, but keeps their flush index until the
 *       file is truncated. Meanwhile the new entries appear to be durable.
 * </ul>
 *
 * <p>The leader counts such a reply towards the majority. A committed command could then be lost
 * with one node, and the follower would never catch up. This class turns a false acknowledgement
 * into an inconsistency reply, which makes the leader resend the entries.
 */
final class AppendGuard {
    private static final Logger LOG = LoggerFactory.getLogger(AppendGuard.class);

    private final RaftServer server;

    /** The first index that each incomplete append replaces, by the append's number. */
    private final NavigableMap<Long, Long> truncations = new ConcurrentSkipListMap<>();

    private long appends;

    AppendGuard(RaftServer server) {
        this.server = server;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        RaftLog log =
                GuardedServer.division(server, request.getServerRequest().getRaftGroupId())
                        .getRaftLog();
        AppendEntriesRequestProto safe = withSafeCommit(request);
        CompletableFuture<AppendEntriesReplyProto> answer =
                request.getEntriesCount() == 0
                        ? server.appendEntriesAsync(safe)
                        : appendEntries(safe, log);
        return answer.thenApply(reply -> check(request, reply, log));
    }

    /** Synchronized, so that no other append changes the log after the search for a conflict. */
    private synchronized CompletableFuture<AppendEntriesReplyProto> appendEntries(
            AppendEntriesRequestProto request, RaftLog log) throws IOException {
        long number = ++appends;
        boolean hasNewEntry = !log.contains(lastEntry(request));
        request.getEntriesList().stream()
                .filter(entry -> conflicts(log, entry))
                .findFirst()
                .ifPresent(entry -> truncations.put(number, entry.getIndex()));
        return server.appendEntriesAsync(request)
                .whenComplete((_, _) -> truncations.remove(number))
                .thenApply(reply -> {
                    // Writes are in order. An append that a snapshot has dropped never ends.
                    if (hasNewEntry && reply.getResult() == AppendResult.SUCCESS) {
                        truncations.headMap(number).clear();
                    }
                    return reply;
                });
    }

    private static boolean conflicts(RaftLog log, LogEntryProto entry) {
        TermIndex held = log.getTermIndex(entry.getIndex());
        return held != null && held.getTerm() != entry.getTerm();
    }

    private static TermIndex lastEntry(AppendEntriesRequestProto request) {
        return TermIndex.valueOf(request.getEntriesList().getLast());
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

    private AppendEntriesReplyProto check(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, RaftLog log) {
        long durable = durableIndex(log);
        AppendEntriesReplyProto limited =
                withCommitAtMost(reply, Math.min(durable, log.getLastCommittedIndex()));
        if (reply.getResult() != AppendResult.SUCCESS || request.getEntriesCount() == 0) {
            return limited;
        }
        TermIndex last = lastEntry(request);
        if (last.getIndex() <= durable && holds(log, last)) {
            return limited;
        }
        long nextIndex = Math.min(log.getNextIndex(), durable + 1);
        LOG.debug(
                "the log holds entries before {} only, not up to {} as it was to be confirmed",
                nextIndex,
                last.getIndex());
        return limited.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(nextIndex)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }

    /** Reads the flush index last, since a truncation lowers it before it ends. */
    private long durableIndex(RaftLog log) {
        long intact = Long.MAX_VALUE;
        for (long replaced : truncations.values()) {
            intact = Math.min(intact, replaced - 1);
        }
        return Math.max(log.getSnapshotIndex(), Math.min(intact, log.getFlushIndex()));
    }

    /**
     * Ratis reports the requested commit index, even if the log is not durable up to it. The leader
     * takes the reported index as matched ({@link PromptAppender}).
     */
    private static AppendEntriesReplyProto withCommitAtMost(
            AppendEntriesReplyProto reply, long index) {
        return reply.getFollowerCommit() <= index
                ? reply
                : reply.toBuilder().setFollowerCommit(index).build();
    }

    /** Entries covered by a snapshot may already be purged. */
    private static boolean holds(RaftLog log, TermIndex last) {
        return last.getIndex() <= log.getSnapshotIndex() || log.contains(last);
    }
}
