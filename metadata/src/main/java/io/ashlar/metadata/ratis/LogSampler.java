package io.ashlar.metadata.ratis;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.LogStall;
import io.ashlar.metadata.ratis.server.Appenders;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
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
     * While the voters change, an election needs a majority of the previous ones too.
     */
    private Optional<NodeId> successor() {
        RaftConfiguration configuration = division.getRaftConf();
        Collection<RaftPeer> voters = configuration.getCurrentPeers();
        Collection<RaftPeer> previous = configuration.getPreviousPeers();
        List<FollowerInfo> ahead = ahead(voters);
        boolean isElectable =
                2 * ahead.size() > voters.size()
                        && (previous.isEmpty() || 2 * ahead(previous).size() > previous.size());
        return isElectable
                ? ahead.stream()
                        .max(Comparator.comparingLong(FollowerInfo::getMatchIndex))
                        .map(each -> Peers.node(each.getId()))
                : Optional.empty();
    }

    private List<FollowerInfo> ahead(Collection<RaftPeer> peers) {
        List<RaftPeerId> ids = peers.stream().map(RaftPeer::getId).toList();
        return appenders.running().stream()
                .map(LogAppender::getFollower)
                .filter(each -> ids.contains(each.getId()) && each.getMatchIndex() > storedIndex)
                .toList();
    }
}
