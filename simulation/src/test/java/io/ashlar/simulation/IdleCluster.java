package io.ashlar.simulation;

import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.world.SimWorld;

/** Starts a simulated cluster without a workload, for tests that send their own requests. */
final class IdleCluster {
    private IdleCluster() {}

    static SimulatedCluster ofThreeNodes(long seed) {
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed,
                        Options.random(seed).on(new Options.Cluster(3, 1, 3, 2, 1)),
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                        false);
        cluster.setWorking(false);
        cluster.world().runFor(SimWorld.SECOND);
        return cluster;
    }
}
