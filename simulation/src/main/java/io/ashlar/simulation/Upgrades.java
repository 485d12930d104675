package io.ashlar.simulation;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerMessage;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimWorld;

/**
 * A rolling upgrade. All nodes run the current code, but announce the previous release's build
 * until they are upgraded, so the cluster uses the formats and rules of that version.
 */
record Upgrades(SimulatedCluster cluster) {
    private static final long FINALIZE_NANOS = 500 * SimWorld.MILLI;

    /** Finalizes the upgrade some time after all nodes have registered with the current build. */
    void finalizeWhenPossible() {
        ControlState state = cluster.newest();
        if (state.versions().isFormat6()) {
            return;
        }
        if (state.versions().canFinalize(state.nodes().keySet())) {
            cluster.submit(new ClusterCommand.FinalizeUpgrade(state.versions().newestOfAny()));
        }
        cluster.world().after(FINALIZE_NANOS, this::finalizeWhenPossible);
    }

    /** Restarts one node that has an older build with the current one; false if there is none. */
    boolean upgradeNext() {
        for (SimNode node : cluster.simNodes()) {
            if (node.upgrade()) {
                node.kill();
                cluster.restart(node.id());
                return true;
            }
        }
        return false;
    }

    void upgradeAll() {
        while (upgradeNext()) {
            // one node at a time
        }
    }

    /** A node of the older build could not decode such a message. */
    void check(ProcessId from, PeerMessage message) {
        if (message.wireVersion() > cluster.newest().versions().formats().wire()) {
            throw new Violation(
                    "formats", from + " sends before the upgrade is finalized: " + message);
        }
    }
}
