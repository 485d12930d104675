package io.ashlar.simulation.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimWorld;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Writes to a volume's first chunk through its placement group, without a host. */
public final class FirstChunk {
    private FirstChunk() {}

    public static void write(
            SimulatedCluster cluster, PgConfig group, VolumeId volume, int length) {
        CloneWorkload.Tools tools = Objects.requireNonNull(cluster.tools());
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 7);
        Payload data = Payload.of(bytes);
        AtomicReference<PgReply> reply = new AtomicReference<>();
        tools.groups()
                .submit(
                        new PgRequest.Write(
                                group.id(),
                                1,
                                new ChunkId(volume, ChunkId.FIRST_LAYER, 0),
                                0,
                                data,
                                Blocks.checksummed(data).checksums()),
                        tools.shard(),
                        reply::set);
        assertThat(cluster.world().runUntil(() -> reply.get() != null, 60 * SimWorld.SECOND))
                .isTrue();
        assertThat(reply.get()).isInstanceOf(PgReply.Done.class);
    }
}
