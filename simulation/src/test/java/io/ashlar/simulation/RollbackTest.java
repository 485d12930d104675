package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.RestartPoints;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.world.SimRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A machine that is put back to an earlier image destroys no other machine's acknowledged writes
 * (docs/dev/protocol.md, "Rules for machines that go back in time").
 */
final class RollbackTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND_SERVER = new NodeId(2);
    private static final NodeId WITNESS = new NodeId(3);

    private static RollbackRun twoServers(PgRules rules) {
        return new RollbackRun(1, CalmOptions.of(1, Options.Cluster.twoServers(1, 2)), rules);
    }

    @Test
    void aRestoredWitnessLeavesTheNewerServerUntouched() {
        RollbackRun run = restoredWitness(PgRules.ALL, false);

        assertThat(run.healAndCheck()).containsExactly(SECOND_SERVER);
        assertThat(run.discardNewerData()).isTrue();
        assertThat(run.cluster.newest().history().diverged()).isEmpty();
    }

    @Test
    void theNewerServerStopsIfItWasOnlyCutOff() {
        assertThat(restoredWitness(PgRules.ALL, true).healAndCheck())
                .containsExactly(SECOND_SERVER);
        assertViolated(restoredWitness(PgRules.without(Rule.COMPARE_HISTORIES), true));
    }

    private static RollbackRun restoredWitness(PgRules rules, boolean keepsRunning) {
        RollbackRun run = twoServers(rules);
        run.writeFor(SECOND);
        RollbackRun.Image image = run.image(WITNESS);
        run.cluster.kill(FIRST);
        run.writeFor(8 * SECOND);
        if (keepsRunning) {
            cutOff(run, List.of(SECOND_SERVER));
        } else {
            run.cluster.kill(SECOND_SERVER);
        }
        run.restore(image);
        List.of(WITNESS, FIRST).forEach(run.cluster::restart);
        run.writeFor(10 * SECOND);
        return run;
    }

    @Test
    void aRestoredServerThatLeadsAloneOverwritesNothing() {
        RollbackRun run = restoredServer(PgRules.ALL, false);

        assertThat(run.healAndCheck()).containsExactly(SECOND_SERVER);
        assertThat(run.discardNewerData()).isTrue();
        assertViolated(restoredServer(PgRules.without(Rule.KEEP_NEWER), false));
        assertViolated(restoredServer(PgRules.without(Rule.STORE_COMMIT_POINT), false));
    }

    @Test
    void aRestoredServerGivesWayToANewerMember() {
        assertThat(restoredServer(PgRules.ALL, true).healAndCheck()).isEmpty();
        assertViolated(restoredServer(PgRules.without(Rule.KEEP_AWAITS_VIEW), true));
    }

    /** The image lacks a single write, which nothing follows. */
    private static RollbackRun restoredServer(PgRules rules, boolean doBothReturn) {
        RollbackRun run = twoServers(rules);
        run.writeFor(SECOND);
        run.cluster.world().runFor(SECOND);
        RollbackRun.Image image = run.image(FIRST);
        int before = run.acknowledgedWrites();
        run.write();
        run.cluster.world().runFor(3 * SECOND);
        assertThat(run.acknowledgedWrites()).isEqualTo(before + 1);
        run.cluster.cutPower(SECOND_SERVER);
        run.restore(image);
        run.coverAll();
        run.cluster.restart(FIRST);
        if (doBothReturn) {
            run.cluster.world().runFor(SECOND);
            run.cluster.restart(SECOND_SERVER);
            run.cluster.world().runFor(SECOND * 3 / 4);
            run.cluster.freezeView(SECOND_SERVER, 2 * SECOND);
            run.cluster.world().runFor(5 * SECOND);
        }
        run.writeFor(10 * SECOND);
        return run;
    }

    @Test
    void aServerThatIsAwayKeepsItsDataHoweverOftenTheOtherRestarts() {
        RollbackRun run = twoServers(PgRules.ALL);
        run.writeFor(SECOND);
        run.cluster.world().runFor(SECOND);
        RollbackRun.Image image = run.image(FIRST);
        run.write();
        run.cluster.world().runFor(4 * SECOND);
        run.cluster.cutPower(SECOND_SERVER);
        for (int i = 0; i < RestartPoints.POINTS_MAX; i++) {
            restartAndWrite(run, FIRST);
        }
        run.restore(image);
        for (int i = 0; i < 3; i++) {
            restartAndWrite(run, FIRST);
        }

        assertThat(run.healAndCheck()).containsExactly(SECOND_SERVER);
    }

    @Test
    void aKeptReplicaOutlastsRestartsOfAGroupThatNoLongerNeedsIt() {
        RollbackRun run = restoredServer(PgRules.ALL, false);
        for (PgConfig group : run.cluster.newest().placementGroups().values()) {
            var alone = new Placement(FIRST, new TreeSet<>(Set.of(FIRST)));
            run.cluster.submit(
                    new ClusterCommand.RetargetGroup(group.id(), group.placement(), alone));
        }
        for (int i = 0; i < 4; i++) {
            restartAndWrite(run, FIRST);
        }

        assertThat(run.healAndCheck()).containsExactly(SECOND_SERVER);
    }

    @Test
    void aKeptReplicaOutlastsASplit() {
        RollbackRun run = restoredServer(PgRules.ALL, false);
        int groups = run.cluster.newest().placementGroups().size();
        run.cluster.restart(SECOND_SERVER);
        run.writeFor(2 * SECOND);
        run.cluster.planner().split();
        run.writeFor(5 * SECOND);

        assertThat(run.cluster.newest().placementGroups()).hasSizeGreaterThan(groups);
        assertThat(run.healAndCheck()).containsExactly(SECOND_SERVER);
    }

    private static void restartAndWrite(RollbackRun run, NodeId node) {
        run.cluster.cutPower(node);
        run.cluster.restart(node);
        run.cluster.world().runFor(8 * SECOND);
        run.writeFor(SECOND / 2);
    }

    private static void assertViolated(RollbackRun run) {
        assertThatThrownBy(run::healAndCheck)
                .isInstanceOf(Violation.class)
                .hasMessageContaining("R9");
    }

    private static void cutOff(RollbackRun run, List<NodeId> side) {
        for (NodeId one : side) {
            for (NodeId other : run.cluster.nodes()) {
                if (!side.contains(other)) {
                    run.cluster.network().cut(one, other);
                    run.cluster.network().cut(other, one);
                }
            }
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("sim.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("sim.rollbacks", 60));
    }

    /** One part of the cluster is often away before the rollback, and another one after it. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("seeds")
    void anyMachineGoesBackUnderRandomFaults(long seed) {
        RollbackRun run = new RollbackRun(seed, inLayout(seed), PgRules.ALL);
        try {
            goBack(run, new SimRandom(seed));
            run.healAndCheck();
            run.discardNewerData();
        } finally {
            run.cluster.world().traceLines().forEach(System.out::println);
        }
    }

    /** Each layout in turn, with splits in half of the runs. */
    private static Options inLayout(long seed) {
        Options options =
                switch ((int) (seed % 4)) {
                    case 0 -> Scenario.TWO_SERVERS.options(seed);
                    case 1 -> Scenario.TWO_SITES.options(seed);
                    case 2 -> Options.random(seed).on(Options.Cluster.classes(4, 2, 2));
                    default -> Options.random(seed);
                };
        Set<FaultKind> kinds = EnumSet.copyOf(options.faults().kinds());
        if (seed / 4 % 2 == 1) {
            kinds.addAll(Set.of(FaultKind.SPLIT, FaultKind.SPLIT_BESIDE_BLIND_NODE));
        }
        return options.with(options.faults().with(kinds));
    }

    private static void goBack(RollbackRun run, SimRandom random) {
        SimulatedCluster cluster = run.cluster;
        cluster.faults().start();
        run.writeFor(random.between(0, 4 * SECOND));
        NodeId restored =
                random.chance(0.3) ? cluster.nodes().getLast() : random.pick(cluster.nodes());
        RollbackRun.Image image = run.image(restored);
        int parity = random.nextInt(2);
        List<NodeId> others =
                run.servers().stream().filter(node -> !node.equals(restored)).toList();
        List<NodeId> early = others.stream().filter(node -> node.value() % 2 == parity).toList();
        List<NodeId> late = others.stream().filter(node -> !early.contains(node)).toList();
        if (random.chance(0.8)) {
            takeAway(run, early, random);
        }
        run.writeFor(random.between(SECOND, 12 * SECOND));
        if (random.chance(0.8)) {
            takeAway(run, late, random);
        }
        run.restore(image);
        for (NodeId node : cluster.nodes().stream().filter(node -> !late.contains(node)).toList()) {
            cluster.nodes().stream()
                    .filter(other -> !late.contains(other))
                    .forEach(other -> cluster.network().heal(node, other));
            if (!cluster.isUp(node)) {
                cluster.restart(node);
            }
        }
        run.writeFor(random.between(0, 15 * SECOND));
        cluster.faults().stop();
    }

    private static void takeAway(RollbackRun run, List<NodeId> side, SimRandom random) {
        if (random.chance(0.3)) {
            cutOff(run, side);
        } else {
            side.forEach(run.cluster::cutPower);
        }
    }
}
