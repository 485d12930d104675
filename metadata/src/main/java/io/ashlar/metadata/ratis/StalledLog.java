package io.ashlar.metadata.ratis;

import io.ashlar.metadata.ratis.server.Appenders;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;

/**
 * Detects that this node's disk has stopped storing its log. A leader then commits nothing, while
 * its heartbeats keep the followers from electing another. A follower applies nothing, while it
 * answers heartbeats. Used by the watchdog's thread, except for {@link #silenceNanos}.
 */
final class StalledLog {
    private static final long LIMIT_MILLIS = 700;

    /** A longer interval between two checks is a pause of the process. */
    private static final long STEP_MILLIS_MAX = 200;

    /** A transfer that fails blocks all changes for half of this. */
    private static final long RETRY_MILLIS = 10_000;

    private final RaftServer.Division division;
    private final Appenders appenders;
    private final LongSupplier committedElsewhere;
    private volatile long behindMillis;
    private Timestamp checked = Timestamp.currentTime();
    private long storedIndex;
    private long stalledMillis;
    private long dueMillis = LIMIT_MILLIS;

    StalledLog(RaftServer.Division division, Appenders appenders, LongSupplier committedElsewhere) {
        this.committedElsewhere = committedElsewhere;
        this.division = division;
        this.appenders = appenders;
    }

    /**
     * For how long a follower counts as not hearing its leader, because it cannot store entries
     * that a majority has stored. Thread-safe.
     */
    long silenceNanos() {
        return TimeUnit.MILLISECONDS.toNanos(behindMillis);
    }

    /** Call often. Returns the voter that should lead instead, if any. */
    Optional<RaftPeerId> check() {
        long stepMillis = Math.min(checked.elapsedTimeMs(), STEP_MILLIS_MAX);
        checked = Timestamp.currentTime();
        RaftLog log = division.getRaftLog();
        long former = storedIndex;
        storedIndex = log.getFlushIndex();
        boolean isStalled = storedIndex == former && storedIndex < log.getNextIndex() - 1;
        boolean isBehind =
                isStalled
                        && !division.getInfo().isLeader()
                        && committedElsewhere.getAsLong() > storedIndex;
        behindMillis = isBehind ? behindMillis + stepMillis : 0;
        if (!division.getInfo().isLeaderReady() || !isStalled) {
            stalledMillis = 0;
            dueMillis = LIMIT_MILLIS;
            return Optional.empty();
        }
        stalledMillis += stepMillis;
        Optional<RaftPeerId> successor = stalledMillis < dueMillis ? Optional.empty() : successor();
        if (successor.isPresent()) {
            dueMillis = stalledMillis + RETRY_MILLIS;
        }
        return successor;
    }

    /**
     * None unless a majority has stored more than this node, so not if all disks stall together.
     */
    private Optional<RaftPeerId> successor() {
        List<RaftPeerId> voters =
                division.getRaftConf().getCurrentPeers().stream().map(RaftPeer::getId).toList();
        List<FollowerInfo> ahead =
                appenders.running().stream()
                        .map(LogAppender::getFollower)
                        .filter(each ->
                                voters.contains(each.getId()) && each.getMatchIndex() > storedIndex)
                        .toList();
        return 2 * ahead.size() <= voters.size()
                ? Optional.empty()
                : ahead.stream()
                        .max(Comparator.comparingLong(FollowerInfo::getMatchIndex))
                        .map(FollowerInfo::getId);
    }
}
