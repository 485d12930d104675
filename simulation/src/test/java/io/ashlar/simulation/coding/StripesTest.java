package io.ashlar.simulation.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.simulation.Cores;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Erasure coding under faults: the invariants E1 to E4 of docs/dev/protocol.md, and the contents.
 */
final class StripesTest {
    private static final List<Scenario> SCENARIOS =
            List.of(
                    Scenario.STRIPES,
                    Scenario.SLOW_STRIPES,
                    Scenario.STRANDED_STRIPES,
                    Scenario.MOVED_STRIPES);

    @Test
    void eachScenarioPassesWithOneSeed() {
        run(1);
    }

    @Test
    @Tag("long")
    void eachScenarioPassesWithTheFirstSeedsOfItsMutants() {
        run(10);
    }

    private static void run(int seeds) {
        List<Run> runs = new ArrayList<>();
        for (long seed = Mutant.FIRST_SEED; seed < Mutant.FIRST_SEED + seeds; seed++) {
            for (Scenario scenario : SCENARIOS) {
                runs.add(new Run(seed, Program.GROUPS, scenario, null));
            }
        }
        Cores.inOrder(
                runs.iterator(),
                Run::execute,
                statistics -> assertThat(statistics.writes()).isPositive());
    }
}
