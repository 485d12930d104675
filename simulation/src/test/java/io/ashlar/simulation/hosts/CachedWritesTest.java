package io.ashlar.simulation.hosts;

import io.ashlar.simulation.Cores;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Volumes whose durability is {@code replicated}, while power goes on one node or on all. */
final class CachedWritesTest {
    private static final int SEEDS = Integer.getInteger("sim.cached", 60);

    @Test
    @Tag("long")
    void whatWasFlushedOrOneLossOfPowerCannotTakeIsThere() {
        // Databases and file systems rely on their flushes, and on nothing else.
        Cores.inOrder(
                LongStream.range(Mutant.FIRST_SEED, Mutant.FIRST_SEED + SEEDS)
                        .mapToObj(
                                seed -> new Run(seed, Program.GROUPS, Scenario.CACHED_WRITES, null))
                        .iterator(),
                Run::execute,
                _ -> {});
    }
}
