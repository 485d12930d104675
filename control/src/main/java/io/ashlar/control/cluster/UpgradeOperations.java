package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.views.UpgradeViews;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.state.ControlState;

/** Shows and finalizes a rolling upgrade. */
public record UpgradeOperations(ControlAccess control, ClusterOperations cluster) {

    /** Works without a leader. */
    public Schemas.Upgrade show() {
        ControlState state = control.newestKnown();
        return new Schemas.Upgrade(
                UpgradeViews.phase(state),
                UpgradeViews.formats(state),
                state.versions().newestOfAny(),
                UpgradeViews.lacking(state),
                cluster.views(state).nodes().stream()
                        .map(node -> new Schemas.NodeBuild(node.id(), node.up(), node.build()))
                        .toList(),
                cluster.localStatus().upgradeWait().orElse(null));
    }

    /** Aims at the newest version of any node, so that a refusal names the nodes that lack it. */
    public Schemas.Finalized finalizeUpgrade() {
        Versions before = control.current().versions();
        control.submit(new ClusterCommand.FinalizeUpgrade(before.newestOfAny()));
        return new Schemas.Finalized(before.active(), control.newest().versions().active());
    }
}
