package io.ashlar.node.recovery;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a starting node's past with what the running nodes know, before its engine takes part in
 * Raft (docs/protocol.md, "Diverged histories" and "Voters that go back in time").
 */
final class HistoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

    /** Without a leader, the views of so many nodes are fetched. */
    private static final int VIEWS_MAX = 4;

    private final NodeId self;
    private final ControlPlaneRepair repair;
    private final ControlState exported;
    private final List<Timeline> own;

    /**
     * @param exported the newest state on this node's data disks, or the initial one
     */
    HistoryCheck(NodeId self, ControlPlaneRepair repair, ControlState exported) {
        this.self = self;
        this.repair = repair;
        this.exported = exported;
        this.own = List.of(repair.storedTimeline(), exportedTimeline(repair, exported));
    }

    /** The exports from before a recovery say nothing about the generation of the Raft log. */
    private static Timeline exportedTimeline(ControlPlaneRepair repair, ControlState exported) {
        long generation = exported.recovery().generation();
        return repair.storedGeneration().orElse(generation) == generation
                ? exported.timeline()
                : Timeline.NONE;
    }

    /** Whether this node has a past that another node could contradict. */
    boolean hasHistory() {
        return own.stream().anyMatch(timeline -> !timeline.segments().isEmpty());
    }

    boolean divergesFrom(ControlState state) {
        return own.stream().anyMatch(state.timeline()::divergesFrom);
    }

    /**
     * Asks the leader, or else some of these nodes.
     *
     * @throws OperatorException if one has another history
     */
    void checkPeers(long generation, List<Voter> running) {
        if (!hasHistory()) {
            return;
        }
        List<Voter> asked =
                repair.leader(generation, running)
                        .map(List::of)
                        .orElse(running.subList(0, Math.min(VIEWS_MAX, running.size())));
        for (Voter peer : asked) {
            try {
                check(generation, peer, repair.stateOf(generation, peer));
            } catch (IOException e) {
                LOG.debug("{} does not show its state: {}", peer, e.toString());
            }
        }
    }

    /**
     * @throws OperatorException if the peer's state has another history; its cluster is told first
     */
    void check(long generation, Voter peer, ControlState state) {
        if (!divergesFrom(state)) {
            return;
        }
        try {
            if (!state.history().diverged().contains(self)) {
                repair.submit(generation, peer, state, new ClusterCommand.ReportDivergence(self));
            }
        } catch (IOException e) {
            LOG.warn("the cluster has not learned that this node has newer data: {}", e.toString());
        }
        throw OperatorException.start(
                "this node has newer data, of another history than that of node "
                        + peer.node().value()
                        + ": a voter was restored from an earlier image, or a recovery left it out. Nothing was"
                        + " changed. To keep that data, stop the other nodes and run 'ashlar recovery start' here;"
                        + " to lose it, run 'ashlar node rejoin --discard-newer-data'");
    }

    /** Whether the Raft log lacks entries that this node is known to have committed. */
    boolean hasGoneBack(long generation, List<Voter> running) {
        long committed =
                Math.max(
                        repair.commitIndexKnownTo(generation, running),
                        exported.recovery().generation() == generation ? exported.index() : 0);
        OptionalLong last =
                committed > 0 ? repair.lastStoredIndex(generation) : OptionalLong.empty();
        if (last.isEmpty() || last.getAsLong() >= committed) {
            return false;
        }
        LOG.warn(
                "the Raft log of {} ends at index {}, but the node had committed {}: it was restored from an earlier image",
                self,
                last.getAsLong(),
                committed);
        return true;
    }
}
