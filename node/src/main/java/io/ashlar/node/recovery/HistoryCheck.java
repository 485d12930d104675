package io.ashlar.node.recovery;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.state.ControlState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a starting node's history with that of the running nodes, before its engine takes part
 * in Raft (docs/dev/protocol.md, "Diverged histories" and "Voters that go back in time").
 *
 * @param own that of its Raft log
 */
record HistoryCheck(NodeId self, ControlPlaneRepair repair, Branch own, LocalDisks disks) {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

    /** The maximum number of peers whose states are compared if there is no leader. */
    private static final int VIEWS_MAX = 4;

    /**
     * Whether the node may continue with its Raft log; otherwise it must rejoin.
     *
     * @throws NotReady if the leader, or else one of these nodes, has another history
     */
    boolean mayResume(List<Voter> running) {
        List<Voter> some = running.subList(0, Math.min(VIEWS_MAX, running.size()));
        if (!own.timeline().segments().isEmpty()) {
            for (Voter peer : repair.leader(own.generation(), running).map(List::of).orElse(some)) {
                Optional<ControlState> state = repair.findStateOf(own.generation(), peer);
                if (state.isPresent() && state.get().timeline().divergesFrom(own.timeline())) {
                    throw report(peer, state.get());
                }
            }
        }
        return !repair.hasGoneBack(own.generation(), running, exportedIndex());
    }

    private NotReady report(Voter peer, ControlState state) {
        try {
            if (!state.history().diverged().contains(self)) {
                repair.reportDivergence(own.generation(), peer, state);
            }
        } catch (IOException e) {
            LOG.debug(
                    "the cluster has not learned that this node has newer data: {}", e.toString());
        }
        return new NotReady(
                ("this node has newer data, and its history has diverged from that of node %s, because a voter was"
                                + " restored from an earlier image; to keep that data, run 'ashlar recovery start --stop-cluster"
                                + " --keep %s'. To keep the cluster's, stop this node and run 'ashlar node rejoin'. If most nodes"
                                + " report this, stop node %1$s until the others have started")
                        .formatted(peer.node().value(), self.value()));
    }

    private long exportedIndex() {
        return disks.usable().stream()
                .filter(own::includes)
                .flatMap(device -> device.export().stream())
                .filter(export -> export.export().generation() == own.generation())
                .mapToLong(export -> export.state().timeline().index())
                .max()
                .orElse(0);
    }
}
