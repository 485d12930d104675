package io.ashlar.simulation.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.simulation.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two nodes return with the fragments of a former stripe, one of them damaged, while two holders of
 * the present stripe are down.
 */
final class FormerStripeTest {
    private static final int DAMAGED_ROW = 120;

    private final CodedCluster coded = new CodedCluster(9, "2+1", 1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedFormerStripeDoesNotReplaceAnIntactOne(boolean wasRecovered) {
        if (wasRecovered) {
            NodeId unsurveyed = coded.secondary();
            CodedRecoveryTest.recover(coded, unsurveyed);
            coded.replaceDisk(unsurveyed); // Its device is foreign now, and is wiped.
            coded.run(30);
            coded.apply(new ClusterCommand.FinishRecovery());
            coded.run(10);
        }
        List<NodeId> down = exposeFormerStripe();
        List<Fragment> intact = coded.map(0).fragments();

        coded.cluster.planner().scrub();
        coded.cluster
                .world()
                .runUntil(() -> !coded.map(0).fragments().equals(intact), 20 * SimWorld.SECOND);
        assertThat(coded.map(0).fragments()).isEqualTo(intact);

        down.forEach(coded.cluster::restart);
        coded.run(120);
        assertThat(coded.lostBlocks()).isEmpty();
    }

    @Test
    void readsDuringTheOutageDoNoHarm() {
        List<NodeId> down = exposeFormerStripe();

        coded.contents.read(_ -> true); // These reads may fail.
        down.forEach(coded.cluster::restart);
        coded.run(120);

        assertThat(coded.lostBlocks()).isEmpty();
    }

    /** Returns the holders of the present stripe that are down. */
    private List<NodeId> exposeFormerStripe() {
        List<Integer> positions = twoPositions();
        List<NodeId> former = positions.stream().map(coded::holder).toList();
        Fragment damaged = coded.stripe(0).fragments().get(positions.getFirst());
        coded.rebuildAfter(Duration.ofSeconds(3));
        for (NodeId node : former) {
            coded.cluster.kill(node);
            coded.run(30);
        }
        coded.rebuildAfter(Duration.ofMinutes(10));
        coded.contents.write(coded.volume, 0, 100);
        coded.contents.delete(coded.contents.snapshot(coded.volume));
        coded.run(10);
        coded.disk(former.getFirst()).corrupt(coded.mapId(0).in(damaged.number()), DAMAGED_ROW);

        List<NodeId> down = twoPositions().stream().map(coded::holder).toList();
        down.forEach(coded.cluster::kill);
        coded.run(5);
        // One of them starts and fails again, so that its inventory stays unchecked.
        coded.cluster.restart(down.getFirst());
        BooleanSupplier isUnchecked = () -> !coded.pool().inventory().unchecked().isEmpty();
        assertThat(coded.cluster.world().runUntil(isUnchecked, 30 * SimWorld.SECOND)).isTrue();
        coded.cluster.kill(down.getFirst());
        coded.run(5);
        former.forEach(coded.cluster::restart);
        coded.run(20);
        return down;
    }

    /** Two fragments of the first stripe whose nodes are not members of the group. */
    private List<Integer> twoPositions() {
        List<Integer> positions =
                IntStream.range(0, 3)
                        .filter(position -> coded.nonMembers().contains(coded.holder(position)))
                        .limit(2)
                        .boxed()
                        .toList();
        assertThat(positions).hasSize(2);
        return positions;
    }
}
