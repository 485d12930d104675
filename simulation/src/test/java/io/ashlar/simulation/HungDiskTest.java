package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A disk that hangs and reports no error: its node is heard, and stores nothing. */
final class HungDiskTest {
    private static final long SEED = 62;
    private static final long HANGS = 120 * SimWorld.SECOND;
    private static final long PATIENCE = 20 * SimWorld.SECOND;

    @Test
    @Tag("long")
    void hostsDoNotWaitForASecondarysDisk() {
        // Protects everybody who writes to a group from one disk of three.
        write(false);
    }

    @Test
    @Tag("long")
    void hostsDoNotWaitForThePrimarysDisk() {
        // The same where nobody can take the lead from it by itself.
        write(true);
    }

    private static void write(boolean isPrimary) {
        Options options = Options.random(SEED).on(3, 3, 1, 1).withPowerCut(false);
        SimulatedCluster cluster =
                new SimulatedCluster(
                        SEED,
                        options,
                        new ReplicationProgram(PgRules.ALL, ReplicationProgram.settings(SEED)),
                        false);
        SimWorld world = cluster.world();
        world.runFor(SimWorld.SECOND);
        PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
        NodeId sick =
                group.members().keySet().stream()
                        .filter(node -> node.equals(group.primary()) == isPrimary)
                        .findFirst()
                        .orElseThrow();
        cluster.simNode(sick).disks().forEach(disk -> disk.hang(HANGS));
        CloneWorkload.Tools tools = Objects.requireNonNull(cluster.tools());
        AtomicReference<PgReply> reply = new AtomicReference<>();
        byte[] bytes = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(bytes, (byte) 7);
        Payload data = Payload.of(bytes);
        ChunkId chunk = new ChunkId(cluster.volumes().getFirst(), ChunkId.FIRST_LAYER, 0);
        long epoch = cluster.log().newest().volumes().get(chunk.volume()).accessEpoch();
        tools.groups()
                .submit(
                        new PgRequest.Write(
                                group.id(),
                                epoch,
                                chunk,
                                0,
                                data,
                                Blocks.checksummed(data).checksums()),
                        tools.shard(),
                        reply::set);
        assertThat(world.runUntil(() -> reply.get() != null, PATIENCE)).isTrue();
        assertThat(reply.get()).isInstanceOf(PgReply.Done.class);
        world.runFor(HANGS);
        cluster.healAllFaults();
        cluster.convergence().await(HANGS);
        assertThat(cluster.simNode(sick).disks()).noneMatch(SimDisk::hasFailed);
    }
}
