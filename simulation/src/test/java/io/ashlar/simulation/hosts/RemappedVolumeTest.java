package io.ashlar.simulation.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.simulation.Cores;
import io.ashlar.simulation.Mutant;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.workload.Remapper;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** F6: a volume moves from host to host, while owners move and die and views lag. */
final class RemappedVolumeTest {
    private static final int SEEDS = Integer.getInteger("sim.remapped", 20);

    @Test
    @Tag("long")
    void anUnmappedHostHasNoAccessAndTheNextOneHas() {
        List<Long> tenures = new ArrayList<>();
        Cores.inOrder(
                LongStream.range(Mutant.FIRST_SEED, Mutant.FIRST_SEED + SEEDS).iterator(),
                RemappedVolumeTest::tenuresAfterHealing,
                tenures::add);
        assertThat(tenures).hasSize(SEEDS).allMatch(count -> count >= 2);
    }

    private static long tenuresAfterHealing(long seed) {
        Run run = new Run(seed, Program.VOLUMES, Scenario.REMAPPED, null);
        var cluster = new SimulatedCluster(seed, run.options(), run.nodes(), false);
        try {
            cluster.runWithFaults();
            cluster.healAllFaults();
            cluster.convergence().await(90 * SimWorld.SECOND);
            Remapper remapper = cluster.remapper().orElseThrow();
            long before = remapper.tenuresWithWrites();
            cluster.world().runFor(15 * SimWorld.SECOND);
            return remapper.tenuresWithWrites() - before;
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError(run.command(), failure);
        }
    }
}
