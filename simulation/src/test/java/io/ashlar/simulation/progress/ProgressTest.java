package io.ashlar.simulation.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Cores;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.progress.ProgressRun.Shape;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The progress check; docs/dev/simulation.md has its options. */
class ProgressTest {
    private record Case(SingleFault fault, Shape shape, long seed) {
        @Override
        public String toString() {
            return "-Dsim.faults=%s -Dsim.shapes=%s -Dsim.seed=%d -Dsim.progressSeeds=1"
                    .formatted(fault, shape, seed);
        }
    }

    private record Result(Case of, long longestNanos, Optional<String> failure) {}

    @Test
    void eachFaultPausesHostsWithinTheBoundInOneLayout() {
        List<Case> cases = new ArrayList<>();
        for (SingleFault fault : SingleFault.values()) {
            List<Shape> shapes =
                    Stream.of(Shape.values())
                            .filter(shape -> fault.appliesTo(shape.cluster))
                            .toList();
            cases.add(new Case(fault, shapes.get(cases.size() % shapes.size()), 1 + cases.size()));
        }
        assertProgress(cases);
    }

    @Test
    @Tag("long")
    void eachFaultPausesHostsWithinTheBoundInEveryLayout() {
        long first = Long.getLong("sim.seed", 1);
        List<Case> cases = new ArrayList<>();
        for (SingleFault fault : selected("sim.faults", SingleFault.values())) {
            for (Shape shape : selected("sim.shapes", Shape.values())) {
                for (int i = 0; i < Integer.getInteger("sim.progressSeeds", 3); i++) {
                    if (fault.appliesTo(shape.cluster)) {
                        cases.add(new Case(fault, shape, first + i));
                    }
                }
            }
        }
        assertProgress(cases);
    }

    @Test
    void theCheckFailsIfAnIsolatedNodeKeepsItsPaths() {
        Result result =
                run(
                        new Case(SingleFault.ISOLATION, Shape.THREE_NODES, 1),
                        PgRules.ALL,
                        FenceRules.without(FenceRules.Rule.ISOLATION_CLOSES_PATHS));
        assertThat(result.failure).get().asString().contains("progress: no answer within 3000 ms");
    }

    @Test
    void theCheckFailsIfANodeWithoutRaftStaysPrimary() {
        Result result =
                run(
                        new Case(SingleFault.RAFT, Shape.THREE_NODES, 1),
                        PgRules.without(PgRules.Rule.RAFTLESS_IS_ISOLATED),
                        FenceRules.ALL);
        assertThat(result.failure).get().asString().contains("progress: no answer within 3000 ms");
    }

    @Test
    void aNodeThatKeepsTheLeasesThatItReleasedServesBesideItsSuccessor() {
        assertThat(violationsOfRemovals(PgRules.ALL)).isEmpty();
        assertThat(violationsOfRemovals(PgRules.without(PgRules.Rule.RELEASE_ENDS_LEASES)))
                .anyMatch(violation -> violation.contains("R2"));
    }

    /** A node that loses Raft is only demoted. It is removed if it loses its data lane too. */
    private static List<String> violationsOfRemovals(PgRules rules) {
        List<String> violations = new ArrayList<>();
        for (long millis = 1_000; millis < 1_800; millis += 200) {
            var run = new ProgressRun(1, Shape.THREE_NODES, rules, FenceRules.ALL);
            run.startHosts();
            run.cluster.log().handOver(run.peer);
            try {
                SingleFault.RAFT.begin(run);
                run.cluster.world().runFor(millis * SimWorld.MILLI);
                SingleFault.DATA_LANE.begin(run);
                run.cluster.world().runFor(3 * SimWorld.SECOND);
            } catch (Violation e) {
                violations.add(e.toString());
            }
        }
        return violations;
    }

    @Test
    void hostsAreServedWhileRaftFailsEverywhere() {
        var run = new ProgressRun(1, Shape.THREE_NODES, PgRules.ALL, FenceRules.ALL);
        run.startHosts();
        run.cluster.log().handOver(run.peer);
        keepPathsAvailable(run);
        run.servers.forEach(from ->
                run.servers.stream()
                        .filter(to -> !to.equals(from))
                        .forEach(to -> run.cluster.log().block(from, to)));
        run.cluster.world().runFor(12 * SimWorld.SECOND);
        assertServed(run);
    }

    @Test
    void aNodeThatCannotConnectToTheLeaderIsReplacedWithinTheBound() {
        // Its slow detection leaves the least margin.
        assertProgress(List.of(new Case(SingleFault.RAFT_OUT, Shape.THREE_NODES, 3)));
    }

    @Test
    void aPoolWithoutASpareReplicaServesWhileANodeLacksRaft() {
        assertProgress(List.of(new Case(SingleFault.RAFT, Shape.NO_SPARE_REPLICA, 1)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5 * SimWorld.SECOND})
    void aPrimaryWithoutRaftStaysAMemberIfItsGroupNeedsIt(long sinceOtherFailureNanos) {
        var run = new ProgressRun(1, Shape.FIVE_NODES, PgRules.ALL, FenceRules.ALL);
        run.startHosts();
        PgConfig group = run.cluster.newest().placementGroups().firstEntry().getValue();
        NodeId raftless = group.primary();
        NodeId dead =
                group.members().keySet().stream()
                        .filter(member -> !member.equals(raftless))
                        .findFirst()
                        .orElseThrow();
        List<NodeId> others = run.allBut(List.of(raftless, dead));
        run.cluster.log().handOver(others.getFirst());
        run.cluster.kill(dead);
        run.cluster.world().runFor(sinceOtherFailureNanos);
        others.forEach(other -> run.cluster.log().block(other, raftless));
        run.cluster.world().runFor(ProgressRun.BOUND_NANOS);

        PgConfig after = run.cluster.newest().placementGroups().get(group.id());
        assertThat(after.primary()).isNotEqualTo(raftless);
        assertThat(after.members()).containsKey(raftless).doesNotContainKey(dead);
    }

    @Test
    void theLastOfTwoServersKeepsItsPathsWhenTheWitnessFailsToo() {
        var run = new ProgressRun(1, Shape.TWO_SERVERS, PgRules.ALL, FenceRules.ALL);
        run.startHosts();
        run.cluster.kill(run.peer);
        run.cluster.world().runFor(5 * SimWorld.SECOND);
        keepPathsAvailable(run);
        run.allBut(run.servers).forEach(run.cluster::kill);
        run.cluster.world().runFor(10 * SimWorld.SECOND);
        assertServed(run);
        assertThat(run.hosts.getLast().pathsLost()).isZero();
    }

    /**
     * A node without a leader reports its path as unavailable, which a SCSI host without ALUA
     * ignores.
     */
    private static void keepPathsAvailable(ProgressRun run) {
        run.cluster.log().stayInTouchFor(60 * SimWorld.SECOND);
        run.cluster.world().runFor(SimWorld.SECOND);
    }

    private static void assertServed(ProgressRun run) {
        long now = run.cluster.world().nowNanos();
        assertThat(run.hosts)
                .flatMap(LinuxHost::openCommands)
                .allMatch(command -> now - command.beganNanos < SimWorld.SECOND);
    }

    static <T extends Enum<T>> List<T> selected(String property, T[] all) {
        List<String> names = List.of(System.getProperty(property, "").split(",", -1));
        return Stream.of(all)
                .filter(each -> names.contains("") || names.contains(each.name()))
                .toList();
    }

    private static void assertProgress(List<Case> cases) {
        assertThat(cases).isNotEmpty();
        Map<SingleFault, Long> longest = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        Cores.inOrder(
                cases.iterator(),
                each -> run(each, PgRules.ALL, FenceRules.ALL),
                result -> {
                    longest.merge(result.of.fault, result.longestNanos / SimWorld.MILLI, Math::max);
                    result.failure.ifPresent(failure -> failures.add(result.of + ": " + failure));
                });
        System.out.println(cases.size() + " runs; the longest waits in ms: " + longest);
        assertThat(String.join("\n", failures)).isEmpty();
    }

    private static Result run(Case each, PgRules groupRules, FenceRules volumeRules) {
        try {
            var run = new ProgressRun(each.seed, each.shape, groupRules, volumeRules);
            return new Result(each, run.run(each.fault), Optional.empty());
        } catch (Violation e) {
            return new Result(each, 0, Optional.of(e.toString()));
        }
    }
}
