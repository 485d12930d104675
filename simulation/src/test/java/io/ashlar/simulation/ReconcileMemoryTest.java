package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.common.NodeId;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that reconcile at the same time share one memory budget per node. */
final class ReconcileMemoryTest {
    private static final long SEED = 51;
    private static final int GROUPS = 32;
    private static final int CHUNKS = 128;
    private static final int MIB = 1 << 20;

    /** Protects a node's heap at a restart after a deletion, when logs end with large trims. */
    @Test
    void aRestartReadsNoMoreThanTheBudgetAtATime() {
        // Catch-up reads, too, by a budget of its own: here a mebibyte for each of two learners.
        ReplicationSettings settings = ReplicationSettings.DEFAULT.withLearnBytesInFlight(MIB);
        // As before format version 4, idle logs keep their last entries above the commit point.
        PgRules rules = PgRules.without(PgRules.Rule.STORE_COMMIT_POINT);
        SimulatedCluster cluster =
                new SimulatedCluster(
                        SEED,
                        Options.random(SEED).on(new Options.Cluster(3, 1, 3, 2, GROUPS)),
                        new ReplicationProgram(rules, settings),
                        false);
        SimWorld world = cluster.world();
        cluster.setWorking(false);
        world.runFor(SimWorld.SECOND);
        ScriptedVolume volume = new ScriptedVolume(cluster, CHUNKS, 4 * MIB);
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            volume.write(cluster.nodes().getFirst(), chunk);
        }
        volume.delete();
        world.runFor(15 * SimWorld.SECOND);

        cluster.cutAllPower();
        cluster.convergence().await(90 * SimWorld.SECOND);

        long peak = 0;
        for (NodeId node : cluster.nodes()) {
            SimDisk disk = cluster.simNode(node).disks().getFirst();
            peak = Math.max(peak, disk.readBytesPeak());
        }
        assertThat(peak).isBetween(8L * MIB, settings.reconcileBytes() + 2 * MIB);
    }

    /** Protects liveness: with room for one read per disk, all groups recover from any faults. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    @Tag("long")
    void theSmallestBudgetBlocksNoGroupForGood(long seed) {
        ReplicationSettings settings = ReplicationProgram.settings(seed).withReconcileBytes(1);
        Options options = Options.random(seed).withEndWithPowerCut(true);
        assertThatNoException()
                .isThrownBy(() ->
                        Simulation.run(
                                seed, options, new ReplicationProgram(PgRules.ALL, settings)));
    }
}
