package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.state.ControlState;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reports scrub results. Each node scrubs the groups of which it is primary, so the status combines
 * all nodes' reports. Scrubs are started as jobs.
 */
public record ScrubOperations(ControlAccess control, ClusterOperations cluster) {

    public Schemas.ScrubState state() {
        SortedMap<Integer, Schemas.NodeScrub> nodes = new TreeMap<>();
        for (Map.Entry<NodeId, Schemas.Local> answer :
                cluster.answers(control.newestKnown()).entrySet()) {
            Schemas.NodeScrub scrub = answer.getValue().scrub();
            if (scrub != null) {
                nodes.put(answer.getKey().value(), scrub);
            }
        }
        ControlState state = control.newest();
        boolean runs =
                nodes.values().stream().anyMatch(n -> n.running() + n.waiting() > 0)
                        || state.jobs().open().anyMatch(job -> job.kind() instanceof JobKind.Scrub);
        return new Schemas.ScrubState(runs, state.placementGroups().size(), nodes);
    }
}
