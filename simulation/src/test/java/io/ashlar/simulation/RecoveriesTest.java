package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A recovery may find that power cuts have cost the members cached writes, which is no violation.
 * The mutant here is a power cut that also takes back flushed writes, and it looks the same.
 */
final class RecoveriesTest {
    private static final long SEED = 5;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theLossOfCachedWritesExcusesNoLossOfFlushedOnes(int replicas) {
        Options options =
                CalmOptions.of(SEED, new Options.Cluster(3, 1, replicas, 1, 1)).withCached(true);
        var cluster =
                new SimulatedCluster(
                        SEED,
                        options,
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                        true);
        NodeId removed = new NodeId(replicas);
        List<NodeId> members = cluster.nodes().subList(0, replicas - 1);
        cluster.world().runFor(2 * SECOND);
        List<SimDisk.Image> images =
                members.stream().map(node -> disk(cluster, node).image()).toList();
        cluster.world().runFor(3 * SECOND);
        cluster.kill(removed);
        cluster.world().runFor(4 * SECOND);
        assertThat(cluster.newest().placementGroups().firstEntry().getValue().members())
                .containsOnlyKeys(members);

        members.forEach(cluster::cutPower);
        for (int i = 0; i < members.size(); i++) {
            disk(cluster, members.get(i)).restore(images.get(i));
        }

        assertThatThrownBy(
                        () -> {
                            new Recoveries(cluster).recover();
                            cluster.nodes().forEach(cluster::restart);
                            cluster.convergence().await(30 * SECOND);
                            cluster.convergence().quiesce(30 * SECOND);
                            cluster.convergence().verifyEverything(30 * SECOND);
                        })
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("R6"));
        assertThat(cluster.world().traceLines())
                .anyMatch(line -> line.contains("the operator accepts no data loss"));
    }

    private static SimDisk disk(SimulatedCluster cluster, NodeId node) {
        return cluster.disksOf(node).getFirst();
    }
}
