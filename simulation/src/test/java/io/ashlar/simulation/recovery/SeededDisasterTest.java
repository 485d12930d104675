package io.ashlar.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.simulation.check.Violation;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No foreign device changes, and no acknowledged write on a surviving disk is lost without a
 * consent that names its volume. {@code -Dsim.disasters=N} runs more seeds, from {@code -Dsim.seed}
 * on.
 */
final class SeededDisasterTest {
    private static final int MUTANT_SEEDS_MAX = 100;

    static LongStream seeds() {
        long first = Long.getLong("sim.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("sim.disasters", 60));
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void recoveriesKeepForeignDevicesAndAcknowledgedWrites(long seed) {
        var run = new DisasterRun(seed, RecoveryMutant.NONE);
        try {
            run.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s%n%s"
                            .formatted(seed, e.getMessage(), String.join("\n", run.cluster.steps)),
                    e);
        } finally {
            run.cluster.world.traceLines().forEach(System.out::println);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 3})
    void withAWitnessAndWithAnErasureCode(long seed) {
        recoveriesKeepForeignDevicesAndAcknowledgedWrites(seed);
    }

    /** The search begins with the seed that last caught the mutant, and keeps its layout. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "OPENS_FOREIGN_DEVICES, 1, foreign devices, which belongs to",
        "SURVEYS_ONLY_THE_FOUNDER, 8, lost writes, gives MISSING",
        "COUNTS_LOST_FRAGMENTS, 3, lost writes, no consent has named"
    })
    void theChecksCatchAMutant(RecoveryMutant mutant, long seed, String check, String text) {
        assertThatThrownBy(
                        () -> {
                            for (long i = 0; i < MUTANT_SEEDS_MAX; i++) {
                                long next = seed + i * DisasterRun.Layout.values().length;

                                new DisasterRun(next, mutant).run();
                            }
                        })
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith(check)
                .hasMessageContaining(text);
    }
}
