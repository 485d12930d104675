package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.world.SimWorld;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** A volume that no workload uses: a test writes and reads the first block of its chunks. */
public final class ScriptedVolume {
    private static final long TIMEOUT_NANOS = 60 * SimWorld.SECOND;

    private final SimulatedCluster cluster;
    private final VolumeRecord volume;

    public ScriptedVolume(SimulatedCluster cluster, int chunks) {
        this(cluster, chunks, Founding.CHUNK_BYTES);
    }

    ScriptedVolume(SimulatedCluster cluster, int chunks, int chunkBytes) {
        this.cluster = cluster;
        Outcome created =
                cluster.submit(
                        new VolumeCommand.CreateVolume(
                                "scripted",
                                "pool",
                                (long) chunks * chunkBytes,
                                chunkBytes,
                                512,
                                0,
                                Objects.requireNonNull(cluster.tools()).process().id(),
                                -1));
        VolumeId id = new VolumeId(((Outcome.Applied) created).value());
        this.volume = cluster.newest().volumes().get(id);
    }

    ChunkId chunk(long index) {
        return new ChunkId(volume.id(), ChunkId.FIRST_LAYER, index);
    }

    public PgId groupOf(long chunk) {
        ControlState state = cluster.newest();
        return volume.placementGroup(chunk, state.pools().get(volume.pool()));
    }

    Payload write(NodeId by, long chunk) {
        PgRequest.Write write = writeOf(chunk);
        assertThat(submit(by, write)).isInstanceOf(PgReply.Done.class);
        return write.data();
    }

    public PgRequest.Write writeOf(long chunk) {
        byte[] bytes = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(bytes, (byte) 7);
        Payload data = Payload.of(bytes);
        int[] checksums = Blocks.checksummed(data).checksums();
        return new PgRequest.Write(
                groupOf(chunk),
                cluster.newest().volumes().getOrDefault(volume.id(), volume).accessEpoch(),
                chunk(chunk),
                0,
                data,
                checksums);
    }

    PgReply read(NodeId by, long chunk) {
        return submit(
                by,
                new PgRequest.Read(
                        groupOf(chunk), volume.accessEpoch(), chunk(chunk), 0, Sizes.BLOCK_BYTES));
    }

    /** Lists the allocated ones among {@code count} chunks of a group, from {@code first} on. */
    ChunkPage list(NodeId by, long first, int count) {
        PgReply reply =
                submit(
                        by,
                        new PgRequest.ListChanges(
                                groupOf(first), chunk(first), count, Optional.empty()));
        return ChunkPage.decode(((PgReply.Done) reply).data());
    }

    PgReply trim(NodeId by, long chunk) {
        return submit(by, trimOf(chunk));
    }

    PgRequest trimOf(long chunk) {
        int blocks = volume.chunkBytes() / Sizes.BLOCK_BYTES;
        return new PgRequest.Trim(
                groupOf(chunk), volume.accessEpoch(), new BlockRange(chunk(chunk), 0, blocks));
    }

    void delete() {
        cluster.submit(new VolumeCommand.DeleteVolume(volume.id(), volume.accessEpoch()));
    }

    /** The replication layer of a running node. */
    public ReplicationNode groupsOf(NodeId node) {
        return groupsOf(cluster, node);
    }

    public static ReplicationNode groupsOf(SimulatedCluster cluster, NodeId node) {
        return (ReplicationNode)
                Objects.requireNonNull(cluster.simNode(node).life()).program().groups();
    }

    /** Sends a request; the result is set when its reply arrives. */
    public AtomicReference<PgReply> start(NodeId by, PgRequest request) {
        SimNode.Life life = Objects.requireNonNull(cluster.simNode(by).life());
        AtomicReference<PgReply> reply = new AtomicReference<>();
        life.program().groups().submit(request, life.process().shard("script"), reply::set);
        return reply;
    }

    PgReply submit(NodeId by, PgRequest request) {
        AtomicReference<PgReply> reply = start(by, request);
        assertThat(cluster.world().runUntil(() -> reply.get() != null, TIMEOUT_NANOS)).isTrue();
        return reply.get();
    }
}
