package io.ashlar.node.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.PoolLayout;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A rack with the default pool uses its disks without an operator, and grows with few moves. */
final class RackBalanceTest {
    private static final double USABLE_MIN = 0.9;
    private static final double MOVES_MAX = 1.2;

    @Test
    void aRackOfTwelveTakesOneMoreNode() {
        mostOfTheRawSpaceIsUsableAndGrowthMovesLittle(12, 1);
    }

    @Tag("rack")
    @ParameterizedTest(name = "{0} nodes, then {1} more")
    @CsvSource({"12, 12", "60, 3"})
    void mostOfTheRawSpaceIsUsableAndGrowthMovesLittle(int nodes, int added) {
        ModelRack rack = new ModelRack(nodes);
        double before = rack.usableShare();
        int groups = rack.pool().pgCount();
        assertThat(before).isGreaterThanOrEqualTo(USABLE_MIN);
        assertThat(groups * rack.pool().replicas())
                .isLessThanOrEqualTo(100 * nodes * ModelRack.DISKS);

        double raw = rack.rawBytes();
        rack.addNodes(added);
        double moved = rack.settle() / (1 - raw / rack.rawBytes());
        double after = rack.usableShare();
        System.out.printf(
                "%d nodes: %d groups, %.1f %% usable; with %d more: %d groups, %.1f %% usable, %.2f times the least moved%n",
                nodes, groups, 100 * before, added, rack.pool().pgCount(), 100 * after, moved);
        assertThat(after).isGreaterThanOrEqualTo(USABLE_MIN);
        assertThat(moved).isLessThanOrEqualTo(MOVES_MAX);
    }

    @ParameterizedTest(name = "to {0} replicas")
    @CsvSource({"2, 0", "4, 1"})
    @Tag("long")
    void aChangeOfReplicasCopiesLittleMoreThanTheNewOnes(int replicas, int copiesPerGroup) {
        ModelRack rack = new ModelRack(12);
        rack.setReplicas(replicas);
        assertThat(rack.settle() * replicas)
                .isBetween((double) copiesPerGroup, copiesPerGroup + 0.1);
        assertThat(rack.memberCounts()).containsOnly(replicas);
        assertThat(rack.pool().inSyncMin()).isEqualTo(replicas - 1);
    }

    @Tag("rack")
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {12, 24})
    void aRunningRackBecomesTwoSitesAndGrowsInBoth(int nodes) {
        ModelRack rack = new ModelRack(nodes);
        rack.addWitness();

        rack.setLayout(PoolLayout.in(ModelRack.SITES), 4);

        double converted = rack.settle();
        assertThat(rack.sitesOfGroups()).containsOnly(List.of("east", "east", "west", "west"));
        assertThat(converted).isLessThan(0.5);
        double raw = rack.rawBytes();
        rack.addNodes(2);
        double moved = rack.settle() / (1 - raw / rack.rawBytes());
        System.out.printf(
                "%d nodes in two sites: %.2f of the replicas copied; with 2 more: %.1f %% usable, %.2f times the least moved%n",
                nodes, converted, 100 * rack.usableShare(), moved);
        assertThat(rack.sitesOfGroups()).containsOnly(List.of("east", "east", "west", "west"));
        assertThat(moved).isLessThanOrEqualTo(MOVES_MAX);
        // The smaller site fills first.
        assertThat(rack.usableShare()).isGreaterThanOrEqualTo(USABLE_MIN * rack.smallerSiteShare());
    }

    @Tag("rack")
    @ParameterizedTest
    @EnumSource(names = {"SSD", "HDD"})
    void aPoolUsesMostOfItsClassAndNothingElse(DeviceClass wanted) {
        ModelRack rack = new ModelRack(12);

        rack.setLayout(new PoolLayout(List.of(), Optional.of(wanted), Optional.empty()), 3);
        rack.settle();

        System.out.printf("class %s: %.1f %% usable%n", wanted.text(), 100 * rack.usableShare());
        assertThat(rack.usableShare()).isGreaterThanOrEqualTo(USABLE_MIN);
    }
}
