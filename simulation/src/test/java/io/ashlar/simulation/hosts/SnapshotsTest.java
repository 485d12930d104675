package io.ashlar.simulation.hosts;

import io.ashlar.simulation.Cores;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Snapshots while hosts write and owners die, move and see nothing (docs/dev/protocol.md,
 * "Barriers"). The seeds are those in which the mutants of these rules are hunted: what catches a
 * mutant must not catch the protocol itself.
 */
final class SnapshotsTest {
    private static final int SEEDS = Integer.getInteger("sim.snapshots", 60);

    @Test
    @Tag("long")
    void snapshotsAreOfOneMomentAndNeverChange() {
        // Who restores one must find what was acknowledged by then, of all volumes together.
        run(Program.VOLUMES, Scenario.SNAPSHOTS, SEEDS);
    }

    @Test
    @Tag("long")
    void clonesAndRollbacksShowWhatMemorySays() {
        // A clone is somebody's only copy; nobody else would notice that it shows something else.
        run(Program.GROUPS, Scenario.GRAFTS, SEEDS / 2);
    }

    private static void run(Program program, Scenario scenario, int seeds) {
        Cores.inOrder(
                LongStream.range(Mutant.FIRST_SEED, Mutant.FIRST_SEED + seeds)
                        .mapToObj(seed -> new Run(seed, program, scenario, null))
                        .iterator(),
                Run::execute,
                _ -> {});
    }
}
