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
 * Hosts that compare before they write, while owners die, move and lose answers (F3 of
 * docs/dev/protocol.md). The seeds are those in which the mutants of these rules are hunted: what
 * catches a mutant must not catch the protocol itself.
 */
final class ComparingTest {
    private static final int SEEDS = Integer.getInteger("sim.comparing", 40);

    @Test
    @Tag("long")
    void repeatedComparisonsAreAnsweredTruly() {
        // A repetition that miscompares takes a datastore offline; a second command that is taken
        // for a repetition gives two hosts one lock.
        run(Scenario.COMPARING);
    }

    @Test
    @Tag("long")
    void repeatedComparisonsAreAnsweredTrulyOverIscsi() {
        // The same through the sessions that ship, where ExpStatSN says what was delivered.
        run(Scenario.COMPARING_ISCSI);
    }

    private static void run(Scenario scenario) {
        Cores.inOrder(
                LongStream.range(Mutant.FIRST_SEED, Mutant.FIRST_SEED + SEEDS)
                        .mapToObj(seed -> new Run(seed, Program.VOLUMES, scenario, null))
                        .iterator(),
                Run::execute,
                _ -> {});
    }
}
