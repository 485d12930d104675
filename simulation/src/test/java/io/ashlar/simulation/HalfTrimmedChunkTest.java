package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.coding.FirstChunk;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A volume is deleted, and the primary dies when one member has the trim of a whole chunk, and the
 * other one, which leads next, has not (docs/dev/protocol.md, "Reconcile").
 */
final class HalfTrimmedChunkTest {
    /** Only some schedules elect the member that lacks the trim. */
    private static final List<Long> SEEDS = LongStream.range(51, 71).boxed().toList();

    private static final int CHUNK_BYTES = Sizes.CHUNK_BYTES_MAX;
    private static final long LONG = 60 * SimWorld.SECOND;

    @Test
    void whoLeadsNextGoesOn() {
        // Protects a group from being led by nobody any more.
        assertThat(SEEDS).allMatch(seed -> isLed(seed, PgRules.ALL));
    }

    @Test
    void elseItWouldSendMoreThanAMessageHolds() {
        // Protects the test above: without the rule it fails.
        PgRules mutant = PgRules.without(PgRules.Rule.RECONCILE_PIECES);
        assertThat(SEEDS).anyMatch(seed -> !isLed(seed, mutant));
    }

    private static boolean isLed(long seed, PgRules rules) {
        try {
            run(seed, rules);
            return true;
        } catch (Check.InvariantViolation e) {
            assertThat(e).hasMessageContaining("too long");
            return false;
        }
    }

    private static void run(long seed, PgRules rules) {
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed,
                        Options.random(seed).on(3, 3, 1, 1).withEndWithPowerCut(false),
                        new ReplicationProgram(rules, ReplicationProgram.settings(seed)),
                        false);
        SimWorld world = cluster.world();
        world.runFor(SimWorld.SECOND);
        CloneWorkload.Tools tools = java.util.Objects.requireNonNull(cluster.tools());
        Outcome made =
                cluster.submit(
                        new VolumeCommand.CreateVolume(
                                "gone",
                                "pool",
                                CHUNK_BYTES,
                                CHUNK_BYTES,
                                512,
                                0,
                                tools.process().id(),
                                -1));
        VolumeId volume = new VolumeId(((Outcome.Applied) made).value());
        PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
        FirstChunk.write(cluster, group, volume, Sizes.BLOCK_BYTES);
        List<NodeId> secondaries =
                group.members().keySet().stream()
                        .filter(node -> !node.equals(group.primary()))
                        .toList();
        cluster.network().stall(group.primary(), secondaries.getFirst(), LONG);
        cluster.submit(new VolumeCommand.DeleteVolume(volume, 1));
        world.runFor(200 * SimWorld.MILLI);
        cluster.kill(group.primary());
        cluster.pause(secondaries.getLast()); // the other one asks for the lead first
        world.runFor(5 * SimWorld.SECOND);
        cluster.resume(secondaries.getLast());
        world.runFor(5 * SimWorld.SECOND);
        cluster.healAllFaults();
        cluster.convergence().await(LONG);
    }
}
