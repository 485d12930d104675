package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgReply;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import org.junit.jupiter.api.Test;

/** A secondary that finds a damaged block while it answers a read has it repaired. */
final class DamagedSecondaryTest {
    /** In this run no scrub begins by itself. */
    private static final long SEED = 51;

    /** Protects a block from staying one replica short until the next scrub. */
    @Test
    void aReadRepairsTheSecondary() {
        SimulatedCluster cluster = IdleCluster.ofThreeNodes(SEED);
        cluster.network().endSpikes(); // a late heartbeat would cost the secondary its read lease
        SimWorld world = cluster.world();
        ScriptedVolume volume = new ScriptedVolume(cluster, 1, 16 * Sizes.BLOCK_BYTES);
        PgConfig group = cluster.newest().placementGroups().get(volume.groupOf(0));
        NodeId secondary =
                group.members().keySet().stream()
                        .filter(node -> !node.equals(group.primary()))
                        .findFirst()
                        .orElseThrow();
        Payload written = volume.write(secondary, 0);
        SimDisk disk = cluster.simNode(secondary).disks().getFirst();
        disk.flipBits();
        world.runFor(20 * SimWorld.SECOND);
        assertThat(disk.damaged(group.id())).containsOnlyKeys(volume.chunk(0));

        // The first read only asks for the loan; the second one is tried on the secondary.
        for (int read = 0; read < 2; read++) {
            assertThat(volume.read(secondary, 0))
                    .isInstanceOfSatisfying(
                            PgReply.Done.class, data -> assertThat(data.data()).isEqualTo(written));
            world.runFor(200 * SimWorld.MILLI);
        }
        world.runFor(SimWorld.SECOND);

        assertThat(disk.damaged(group.id())).isEmpty();
    }
}
