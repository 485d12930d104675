package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * A node dies during a move, so two of its disks have the group. The pool is split, and only the
 * child keeps the node as a member. The child must get its data, whichever disk the parent opens.
 */
final class SplitAfterMoveTest {
    private static final long LONG = 90 * SimWorld.SECOND;

    /** The order of the disks at a restart is random. */
    private static final int SEEDS = 5;

    @Test
    void theChildHasItsData() {
        runAll(PgRules.ALL);
    }

    @Test
    void withoutTheRuleItIsEmpty() {
        // Otherwise the other replica would be kept, and the group would merely stay degraded.
        PgRules rules = PgRules.without(PgRules.Rule.SPLIT_STALE_REPLICAS, PgRules.Rule.KEEP_NEWER);
        assertThatExceptionOfType(Violation.class)
                .isThrownBy(() -> runAll(rules))
                .matches(violation -> violation.invariant().equals("R6"));
    }

    private static void runAll(PgRules rules) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(seed, rules);
        }
    }

    private static void run(long seed, PgRules rules) {
        Options drawn = Options.random(seed).on(new Options.Cluster(3, 2, 2, 1, 1));
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed,
                        drawn.under(drawn.load().withChunksPerVolume(4)),
                        new ReplicationProgram(rules, ReplicationProgram.settings(seed)),
                        false);
        SimWorld world = cluster.world();
        world.runFor(3 * SimWorld.SECOND);
        cluster.convergence().await(LONG);
        cluster.convergence().quiesce(LONG);
        PgConfig parent = cluster.log().newest().placementGroups().values().iterator().next();
        Member primary = parent.members().get(parent.primary());
        Member secondary =
                parent.members().values().stream()
                        .filter(m -> !m.equals(primary))
                        .findFirst()
                        .orElseThrow();
        NodeId node = secondary.node();
        SimDisk target =
                cluster.simNode(node).disks().stream()
                        .filter(disk -> !disk.id().equals(secondary.device()))
                        .findFirst()
                        .orElseThrow();
        ReplicationNode groups = (ReplicationNode) cluster.simNode(node).life().program().groups();
        groups.moveReplica(parent.id(), target.id(), _ -> {});
        assertThat(world.runUntil(() -> target.groups().contains(parent.id()), LONG)).isTrue();
        cluster.kill(node);
        cluster.kill(primary.node());

        cluster.log().applySurely(new ClusterCommand.SplitPool(parent.id().pool(), 2));
        cluster.log()
                .applySurely(
                        new ClusterCommand.ReconfigureGroup(
                                parent.id(),
                                parent.epoch() + 1,
                                primary.process(),
                                new ClusterCommand.ReconfigureGroup.Change.Remove(
                                        new TreeSet<>(List.of(node)))));
        cluster.restart(node);
        world.runFor(10 * SimWorld.SECOND); // it becomes the child's primary
        cluster.restart(primary.node());
        cluster.convergence().await(LONG);
        cluster.convergence().verifyEverything(LONG);
    }
}
