package io.ashlar.simulation.links;

import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Simulation;
import io.ashlar.simulation.world.SimWorld;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * All invariants hold under random faults while primaries admit one request at a time: reads wait
 * and writes are redirected. A reservation that leaked would block its group or peer for good.
 */
final class CongestedLinksTest {
    private static final int SEEDS = Integer.getInteger("congested.seeds", 6);
    private static final long BUDGET_BYTES = 32 << 10;

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void clustersStayCorrectAndRecover(Program program) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> {
                    Run run = Run.of(seed, program);
                    NodeProgram nodes = run.nodes();
                    Simulation.run(
                            seed,
                            run.options(),
                            (process, transport, metadata, devices, fatal) -> {
                                transport.congest(BUDGET_BYTES, SimWorld.MILLI);
                                return nodes.start(process, transport, metadata, devices, fatal);
                            });
                });
    }
}
