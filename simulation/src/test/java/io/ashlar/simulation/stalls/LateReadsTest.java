package io.ashlar.simulation.stalls;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.SteadyLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica stalls for a moment (docs/dev/protocol.md, "Late reads"). */
final class LateReadsTest {
    private static final long STALL = 200 * MILLI;
    private static final long WAIT_MAX = 80 * MILLI;

    private SteadyLoad load;
    private SimulatedCluster cluster;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void readsDoNotWaitForAStalledDisk(int node) {
        // Protects readers from the disk of a primary, and of a secondary on their own node.
        start();
        long index = cluster.newest().index();
        cluster.hangDisk(new NodeId(node), STALL);
        assertThat(load.longestWaitIn(SECOND)).isLessThan(WAIT_MAX);
        assertThat(cluster.newest().index()).isEqualTo(index);
    }

    @Test
    void readsDoNotWaitForAPrimaryThatPausesAgain() {
        // Protects readers from repeated pauses. At the first, no secondary has a read lease.
        start();
        for (int i = 0; i < 2; i++) {
            pause(new NodeId(3));
            cluster.world().runFor(3 * SECOND);
        }
        pause(new NodeId(3));
        assertThat(load.longestWaitIn(SECOND)).isLessThan(WAIT_MAX);
    }

    @Test
    void readsAreRarelyRepeatedIfAllAreSlow() {
        // Protects an overloaded cluster from twice the reads.
        start();
        for (NodeId node : cluster.nodes()) {
            cluster.nodes().forEach(other -> cluster.network().slowDown(node, other, 30 * MILLI));
        }
        cluster.world().runFor(3 * SECOND);
        long before = servedReads();
        cluster.world().runFor(2 * SECOND);
        assertThat(servedReads() - before).isBetween(380L, 420L);
    }

    private void start() {
        load = new SteadyLoad(5, new Options.Cluster(4, 1, 2, 1, 8), 1, 5 * MILLI);
        load.onlyRead();
        cluster = load.cluster();
        cluster.world().runFor(SECOND);
    }

    private void pause(NodeId node) {
        cluster.pause(node);
        cluster.world().after(STALL, () -> cluster.resume(node));
    }

    private long servedReads() {
        return cluster.nodes().stream()
                .mapToLong(node -> load.groupsOf(node).counters().reads.sum())
                .sum();
    }
}
