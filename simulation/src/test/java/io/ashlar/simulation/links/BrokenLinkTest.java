package io.ashlar.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two nodes do not reach each other, and all others reach both (docs/dev/protocol.md, "Broken
 * links").
 */
final class BrokenLinkTest {
    private static final long SEED = 1;
    private static final long LONG = 90 * SimWorld.SECOND;
    private static final long SERVED = 5 * SimWorld.SECOND;

    /** In which direction nothing arrives. */
    enum Cut {
        BOTH_WAYS,
        THERE,
        BACK
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everythingIsServedSoonAfterAndKeepsItsCopies(Cut cut) {
        // Protects hosts from a cluster in which nobody is at fault, and no path works.
        for (long seed = SEED; seed < SEED + 6; seed++) {
            int leader = (int) (seed % 3);
            run(seed, cut, leader, 3, FenceRules.ALL, HealingRules.ALL);
            run(seed, cut, leader, 2, FenceRules.ALL, HealingRules.ALL);
        }
    }

    @Test
    void anOwnerThatIsNotLinkedWouldKeepItsVolumes() {
        // Protects the test above: of two copies one stays where it is, and must be reached.
        FenceRules fences = FenceRules.without(FenceRules.Rule.LINKED_OWNERS);
        assertThatThrownBy(() -> run(SEED, Cut.BOTH_WAYS, 1, 2, fences, HealingRules.ALL))
                .hasMessageContaining("what is served");
    }

    @Test
    void groupsWouldLoseCopiesThatOthersReach() {
        // Protects the test above: without the rule it fails.
        HealingRules healing = HealingRules.without(HealingRules.Rule.LINKED_LEADS);
        assertThatThrownBy(() -> run(SEED, Cut.BOTH_WAYS, 2, 3, FenceRules.ALL, healing))
                .hasMessageContaining("members");
    }

    /**
     * One run.
     *
     * @param leader of the control plane, when the link breaks
     */
    private static void run(
            long seed, Cut cut, int leader, int copies, FenceRules fences, HealingRules healing) {
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed,
                        options(seed, copies),
                        new VolumeProgram(
                                new ReplicationProgram(
                                        PgRules.ALL, ReplicationProgram.settings(seed), healing),
                                fences,
                                SessionRules.ALL),
                        false);
        cluster.network().makeHostsPrompt(); // two stalls of a front end can fill a whole period
        SimWorld world = cluster.world();
        world.runFor(SimWorld.SECOND);
        cluster.convergence().await(LONG);
        List<NodeId> nodes = cluster.nodes();
        // With two copies, those of one group are on the first and the last, which leads it.
        NodeId one = nodes.getFirst();
        NodeId other = copies == 3 ? nodes.get(1) : nodes.getLast();
        cluster.log().handOver(nodes.get(leader));
        world.runFor(3 * SimWorld.SECOND);
        if (cut != Cut.BACK) {
            cluster.network().cut(one, other);
        }
        if (cut != Cut.THERE) {
            cluster.network().cut(other, one);
        }
        // A leader that does not reach everybody hands over: the real engine's loop does that.
        world.runFor(SERVED - SimWorld.SECOND);
        NodeId linked = copies == 3 ? nodes.getLast() : nodes.get(1);
        cluster.log().handOver(linked);
        world.runFor(SimWorld.SECOND);
        if (copies == 2) {
            world.runFor(
                    ReplicationProgram.settings(seed)
                            .patienceNanos()); // before a group has one copy
        }
        for (int i = 0; i < 4; i++) {
            assertThat(Served.during(cluster, SERVED))
                    .as(
                            "seed %s, %s, %s copies, node %s leads: what is served in period %s",
                            seed, cut, copies, leader + 1, i)
                    .containsAll(Served.all(cluster));
        }
        if (copies == 3) {
            for (PgConfig group : cluster.log().newest().placementGroups().values()) {
                assertThat(group.members().keySet())
                        .as("seed %s, %s, node %s leads: members of %s", seed, cut, leader, group)
                        .containsExactlyElementsOf(nodes);
            }
        }
        cluster.healAllFaults();
        cluster.convergence().await(LONG);
        cluster.convergence().quiesce(LONG);
        cluster.convergence().verifyEverything(LONG);
    }

    /**
     * Busy hosts that are as patient as Linux, and no trouble but the one: a message that is late
     * enough is one, too.
     */
    private static Options options(long seed, int copies) {
        Options drawn =
                Options.random(seed).on(3, copies, copies - 1, 4).withEndWithPowerCut(false);
        SimNetwork.Settings network = drawn.network();
        SimControlLog.Settings log = drawn.log();
        return drawn.with(
                        new SimNetwork.Settings(
                                network.delayNanosMin(),
                                network.delayNanosMax(),
                                0,
                                network.spikeNanosMax(),
                                network.codecEvery(),
                                network.closeFormerStreams()))
                .with(
                        new SimControlLog.Settings(
                                log.commitNanosMin(),
                                log.commitNanosMax(),
                                0,
                                log.lateNanosMax(),
                                0,
                                log.viewLagNanosMax(),
                                log.flaw()))
                .under(
                        drawn.load()
                                .from(HostStyle.MULTIPATH)
                                .busy(8, 20 * SimWorld.MILLI, 0.5, 30 * SimWorld.SECOND));
    }
}
