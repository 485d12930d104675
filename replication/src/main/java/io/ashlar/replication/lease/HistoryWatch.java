package io.ashlar.replication.lease;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.replication.wire.LeaseMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Compares this node's history of the control state with those that its peers report
 * (docs/dev/protocol.md, "Diverged histories"). Raft does not notice if two leaders have used one
 * term. Thread-safe.
 */
public final class HistoryWatch {
    private final NodeId self;
    private final MetadataClient metadata;
    private final Predicate<ProcessId> isReachable;
    private final Map<NodeId, Report> reports = new TreeMap<>();

    private record Report(ProcessId process, Timeline timeline) {}

    public HistoryWatch(NodeId self, MetadataClient metadata, Predicate<ProcessId> isReachable) {
        this.self = self;
        this.metadata = metadata;
        this.isReachable = isReachable;
    }

    /** The end of this node's timeline, to send to its peers. Empty while it has no segment. */
    public Optional<LeaseMessage.Position> position() {
        Timeline own = metadata.state().timeline();
        return own.segments().isEmpty()
                ? Optional.empty()
                : Optional.of(new LeaseMessage.Position(own.segments().getLast(), own.index()));
    }

    /**
     * Records a peer's position.
     *
     * @return whether this node must stop: the peer has another history, and no majority of the
     *     voters is known to share this node's
     */
    public synchronized boolean onPosition(ProcessId from, LeaseMessage.Position position) {
        Timeline own = metadata.state().timeline();
        Timeline theirs = new Timeline(List.of(position.segment()), position.index());
        reports.put(from.node(), new Report(from, theirs));
        if (!own.divergesFrom(theirs)) {
            return false;
        }
        List<NodeId> voters = metadata.voters();
        return 2 * voters.stream().filter(voter -> agrees(voter, own)).count() <= voters.size();
    }

    private boolean agrees(NodeId voter, Timeline own) {
        Report report = reports.get(voter);
        return voter.equals(self)
                || (report != null
                        && isReachable.test(report.process)
                        && !own.divergesFrom(report.timeline));
    }
}
