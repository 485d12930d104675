package io.ashlar.node.startup;

import io.ashlar.common.version.Build;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;

/** The control state of three nodes that run an earlier release. */
final class OldCluster {
    private OldCluster() {}

    static void found(FakeMetadata metadata, int format) {
        metadata.apply(new ClusterCommand.InitializeCluster(Fixtures.CLUSTER));
        for (int node = 1; node <= 3; node++) {
            metadata.apply(announce(node, format));
        }
        metadata.apply(new ClusterCommand.FinalizeUpgrade(format));
        metadata.apply(
                new ClusterCommand.CreatePool(
                        "default", 3, 2, Planner.place(4, 3, metadata.state().nodes().values())));
        metadata.submitted.clear();
    }

    static Command announce(int node, int newestFormat) {
        return new ClusterCommand.Announce(
                new ClusterCommand.RegisterNode(Fixtures.node(node, node)),
                new Build("old", 1, newestFormat));
    }
}
