package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.state.ControlState;

/**
 * A node's durable record of the timeline that it has acted on, and the checks that a real node
 * makes with it (docs/dev/protocol.md, "Diverged histories").
 */
public final class NodeHistory {
    private final SimControlLog log;
    private final SimNetwork network;
    private final NodeId node;
    private Timeline stored = Timeline.NONE;

    public NodeHistory(SimControlLog log, SimNetwork network, NodeId node) {
        this.log = log;
        this.network = network;
        this.node = node;
    }

    public Timeline stored() {
        return stored;
    }

    /** As a restored image or a rejoin does. */
    public void replace(Timeline other) {
        stored = other;
    }

    /**
     * Returns true if the node can reach a leader whose history diverges from its own. The
     * divergence is then recorded in the control state.
     */
    public boolean refusesStart() {
        if (!log.newest().timeline().divergesFrom(stored)) {
            return false;
        }
        NodeId leader = log.leader();
        if (leader == null || !network.passesBothWays(node, leader)) {
            return false;
        }
        log.applyNow(new ClusterCommand.ReportDivergence(node));
        return true;
    }

    /** Records a state before the process sees it; false if it is of another history. */
    public boolean admits(ControlState state) {
        if (state.timeline().divergesFrom(stored)) {
            return false;
        }
        if (!state.timeline().segments().isEmpty() && state.index() > stored.index()) {
            stored = state.timeline();
        }
        return true;
    }
}
