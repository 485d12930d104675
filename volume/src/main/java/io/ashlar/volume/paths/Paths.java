package io.ashlar.volume.paths;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.PathState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Computes path states from this node's view and its peers' liveness (docs/dev/protocol.md, "One
 * owner").
 */
public final class Paths {
    private Paths() {}

    /**
     * @param site of the host that asks; empty for none
     * @param alive the reachable nodes
     * @param isInTouch whether this node can reach the cluster
     */
    public static SortedMap<NodeId, PathState> of(
            VolumeRecord volume,
            String site,
            ControlState view,
            ProcessId self,
            SortedSet<NodeId> alive,
            boolean isInTouch) {
        SortedMap<NodeId, PathState> states = new TreeMap<>();
        List<NodeId> inSite = new ArrayList<>();
        for (NodeRecord node : view.servers()) {
            boolean isHealthy =
                    node.id().equals(self.node()) ? isInTouch : alive.contains(node.id());
            PathState state;
            if (!isHealthy) {
                state = PathState.UNAVAILABLE;
            } else if (node.process().equals(volume.owner())) {
                state = PathState.OPTIMIZED;
            } else {
                state = PathState.NON_OPTIMIZED;
            }
            states.put(node.id(), state);
            if (isHealthy && !site.isEmpty() && node.isIn(site) && node.takesVolumes()) {
                inSite.add(node.id());
            }
        }
        if (!inSite.isEmpty() && !view.siteOf(volume.owner().node()).equals(site)) {
            // One node, so that the host's commands make the volume move there.
            states.replace(volume.owner().node(), PathState.OPTIMIZED, PathState.NON_OPTIMIZED);
            states.put(
                    inSite.get(Math.floorMod(volume.id().value(), inSite.size())),
                    PathState.OPTIMIZED);
        }
        return Collections.unmodifiableSortedMap(states);
    }
}
