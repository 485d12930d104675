package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.LogStall;
import io.ashlar.metadata.ratis.server.Appenders;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Samples the progress of this node's log. That may block on a stalled disk, so the watchdog's
 * thread samples, and any thread may read the result.
 */
final class LogSampler {
    private final RaftServer.Division division;
    private final Appenders appenders;
    private final LongSupplier committedElsewhere;
    private long storedIndex;
    private volatile LogStall stall = LogStall.NONE;

    LogSampler(RaftServer.Division division, Appenders appenders, LongSupplier committedElsewhere) {
        this.division = division;
        this.appenders = appenders;
        this.committedElsewhere = committedElsewhere;
    }

    LogStall stall() {
        return stall;
    }

    void sample() {
        RaftLog log = division.getRaftLog();
        long former = storedIndex;
        storedIndex = log.getFlushIndex();
        if (storedIndex != former || storedIndex >= log.getNextIndex() - 1) {
            stall = LogStall.NONE;
        } else if (division.getInfo().isLeader()) {
            stall = new LogStall(false, successor());
        } else {
            stall = new LogStall(committedElsewhere.getAsLong() > storedIndex, Optional.empty());
        }
    }

    /**
     * None unless a majority has stored more than this node, so not if all disks stall together.
     */
    private Optional<NodeId> successor() {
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
                        .map(each -> Peers.node(each.getId()));
    }
}
