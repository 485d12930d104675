package io.ashlar.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.mutant.Mutants;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Hosts that abandon RDMA paths, which the random scenario does not draw. */
class RdmaHostsTest {
    /** A run fails if a delayed write overwrites a newer one. */
    @Test
    void delayedWritesAreFenced() {
        long writes =
                LongStream.rangeClosed(1, 5).map(seed -> run(seed, null).execute().writes()).sum();
        assertThat(writes).isGreaterThan(100);
    }

    /** Protects the scenario from passing because it delays nothing. */
    @Test
    void aTicketAloneDoesNotFenceThem() {
        Mutant mutant = Mutants.named("round_trip").orElseThrow();
        assertThat(
                        LongStream.rangeClosed(1, 200)
                                .anyMatch(seed -> run(seed, mutant).failure() instanceof Violation))
                .isTrue();
    }

    private static Run run(long seed, Mutant mutant) {
        return new Run(seed, Program.VOLUMES, Scenario.IMPATIENT_RDMA, mutant);
    }
}
