package io.ashlar.node.api.cluster;

import io.ashlar.api.UpgradeSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Versions;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;

/** Shows and finalizes a rolling upgrade. */
public final class UpgradeHandlers {
    private final ControlAccess control;
    private final ClusterHandlers cluster;

    public UpgradeHandlers(ControlAccess control, ClusterHandlers cluster) {
        this.control = control;
        this.cluster = cluster;
    }

    public void addRoutes(Routes routes) {
        routes.get("/v1/upgrade", (r, p) -> ApiResponse.ok(show()));
        routes.add("POST", "/v1/upgrade/finalize", (r, p) -> ApiResponse.ok(finalizeUpgrade()));
    }

    /** Works without a leader. */
    UpgradeSchemas.Upgrade show() {
        ControlState state = control.newestKnown();
        return new UpgradeSchemas.Upgrade(
                UpgradeViews.phase(state),
                UpgradeViews.formats(state),
                state.versions().newestOfAny(),
                UpgradeViews.lacking(state),
                cluster.views(state).nodes().stream()
                        .map(node ->
                                new UpgradeSchemas.NodeBuild(node.id(), node.up(), node.build()))
                        .toList());
    }

    /** Aims at the newest version of any node, so that a refusal names the nodes that lack it. */
    UpgradeSchemas.Finalized finalizeUpgrade() {
        Versions before = control.current().versions();
        control.submit(new Command.FinalizeUpgrade(before.newestOfAny()));
        return new UpgradeSchemas.Finalized(before.active(), control.newest().versions().active());
    }
}
