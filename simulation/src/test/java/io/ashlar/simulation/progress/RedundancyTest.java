package io.ashlar.simulation.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Cores;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.progress.ProgressRun.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The redundancy check; docs/dev/simulation.md has its options. */
class RedundancyTest {
    private record Case(RepeatedFault fault, Shape shape, long seed) {
        @Override
        public String toString() {
            return "-Dsim.faults=%s -Dsim.shapes=%s -Dsim.seed=%s -Dsim.progressSeeds=1"
                    .formatted(fault, shape, seed);
        }
    }

    @Test
    void noFaultThatHostsCanWaitOutLeavesTwoServersWithOneCopy() {
        assertRedundancy(
                Stream.of(RepeatedFault.values())
                        .map(fault -> new Case(fault, Shape.TWO_SERVERS, 1))
                        .toList());
    }

    @Test
    @Tag("long")
    void repeatedAndSharedFaultsKeepRedundancyInEveryLayout() {
        long first = Long.getLong("sim.seed", 1);
        List<Case> cases = new ArrayList<>();
        for (RepeatedFault fault : ProgressTest.selected("sim.faults", RepeatedFault.values())) {
            for (Shape shape : ProgressTest.selected("sim.shapes", Shape.values())) {
                for (int i = 0; i < Integer.getInteger("sim.progressSeeds", 1); i++) {
                    cases.add(new Case(fault, shape, first + i));
                }
            }
        }
        assertRedundancy(cases);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_STALL", "PAUSE", "LINK"})
    void theCheckFailsIfReactionsKeepOnlyThePoolsMinimum(RepeatedFault fault) {
        assertThat(
                        LongStream.range(1, 4)
                                .mapToObj(seed ->
                                        run(
                                                new Case(fault, Shape.TWO_SERVERS, seed),
                                                PgRules.without(PgRules.Rule.TWO_COPIES)))
                                .flatMap(Optional::stream)
                                .findFirst())
                .get()
                .asString()
                .contains("writes have one copy");
    }

    private static void assertRedundancy(List<Case> cases) {
        assertThat(cases).isNotEmpty();
        List<String> failures = new ArrayList<>();
        Cores.inOrder(
                cases.iterator(),
                each -> run(each, PgRules.ALL),
                failure -> failure.ifPresent(failures::add));
        assertThat(String.join("\n", failures)).isEmpty();
    }

    private static Optional<String> run(Case each, PgRules rules) {
        try {
            new RedundancyRun(each.seed, each.shape, rules).run(each.fault);
            return Optional.empty();
        } catch (Violation e) {
            return Optional.of(each + ": " + e);
        }
    }
}
