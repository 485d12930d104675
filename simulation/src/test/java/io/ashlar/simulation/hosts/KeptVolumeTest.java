package io.ashlar.simulation.hosts;

import io.ashlar.simulation.Cores;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Hosts that protect a volume from being written, in turn, while its owners die and move. The seeds
 * are those in which the mutant of its rule is hunted.
 */
final class KeptVolumeTest {
    private static final int SEEDS = Integer.getInteger("sim.kept", 20);

    @Test
    void whatIsProtectedStaysAsItIs() {
        // A write that was under way, or comes late, would change what its host relies on.
        Cores.inOrder(
                LongStream.range(Mutant.FIRST_SEED, Mutant.FIRST_SEED + SEEDS)
                        .mapToObj(seed -> new Run(seed, Program.VOLUMES, Scenario.KEPT, null))
                        .iterator(),
                Run::execute,
                _ -> {});
    }
}
