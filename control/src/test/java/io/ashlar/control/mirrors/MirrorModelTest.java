package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The planner and two state machines, against M1 to M7 of docs/dev/protocol.md. Any number of
 * workers run at once, and each of their actions may be late, repeated or lost. In a third of the
 * runs the clusters start at the previous format version, and are upgraded one by one.
 */
class MirrorModelTest {
    private static final int SEEDS = Integer.getInteger("mirror.seeds", 60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsItsInvariantsAndConverges(boolean withForce) {
        Map<String, Integer> applied = new TreeMap<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            var run = new ModelRun(new Random(seed), withForce, seed % 3 == 0 ? 5 : 6);
            try {
                run.disturb(1500);
                run.settle();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed "
                                + seed
                                + ": "
                                + run.sides.stream().map(ModelCluster::mirror).toList(),
                        e);
            }
            run.invariants.applied.forEach(
                    (kind, count) -> applied.merge(kind, count, Integer::sum));
        }
        assertThat(applied.get("Promote")).isGreaterThan(2 * SEEDS);
        assertThat(applied)
                .containsKeys(
                        "Stall",
                        "Supersede",
                        "AlignSnapshots",
                        "a user's snapshot",
                        "a rename",
                        "a former copy");
        assertThat(applied.containsKey("a waiting volume")).isEqualTo(withForce);
        if (withForce) {
            assertThat(applied)
                    .containsKeys(
                            "a promotion before a transfer",
                            "a promotion at the start of a transfer",
                            "a promotion during a transfer",
                            "a promotion after a transfer");
        }
    }
}
