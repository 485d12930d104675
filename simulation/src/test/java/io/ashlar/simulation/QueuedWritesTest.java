package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A learner's disk is far behind with its writes, and hosts then discard those chunks. It must not
 * return to the group with them (docs/dev/protocol.md, "Learners").
 */
final class QueuedWritesTest {
    private static final List<Long> SEEDS = LongStream.range(1, 17).boxed().toList();

    /** Slow enough that a listing can overtake the queue of writes. */
    private static final SimDisk.Settings SLOW_WRITES =
            new SimDisk.Settings(
                    5 * SimWorld.MILLI,
                    20 * SimWorld.MILLI,
                    SimWorld.MILLI,
                    5 * SimWorld.MILLI,
                    0,
                    SimWorld.MILLI,
                    SimDisk.Flaw.NONE);

    private static final int CHUNKS = 24;
    private static final int CHUNK_BYTES = Sizes.CHUNK_BYTES_MIN;
    private static final int LOG_ENTRIES = 16;
    private static final long REQUEST_DELAY = 6 * SimWorld.SECOND;

    /** Ends soon after the comparison starts. A repeated comparison would find the chunks. */
    private static final long HANG = REQUEST_DELAY + SimWorld.SECOND / 2;

    private static final long SHORT = 20 * SimWorld.SECOND;
    private static final long LONG = 120 * SimWorld.SECOND;

    @Test
    void theLearnerEndsWithoutTheDiscardedChunks() {
        assertThat(SEEDS).noneMatch(QueuedWritesTest::keepsDiscardedChunks);
    }

    private static boolean keepsDiscardedChunks(long seed) {
        ReplicationSettings shipped = ReplicationSettings.DEFAULT;
        var settings =
                shipped.withLimits(LOG_ENTRIES, shipped.copyBytes(), shipped.copyBytesInFlight());
        Options options =
                CalmOptions.of(seed, new Options.Cluster(3, 1, 3, 1, 1)).with(SLOW_WRITES);
        SimulatedCluster cluster =
                new SimulatedCluster(
                        seed, options, new ReplicationProgram(PgRules.ALL, settings), false);
        cluster.world().runFor(SimWorld.SECOND);
        var create =
                new VolumeCommand.CreateVolume(
                        "db",
                        "pool",
                        CHUNKS * CHUNK_BYTES,
                        CHUNK_BYTES,
                        512,
                        0,
                        cluster.tools().process().id(),
                        -1);
        VolumeId volume = new VolumeId(((Outcome.Applied) cluster.submit(create)).value());
        PgConfig group = cluster.newest().placementGroups().values().iterator().next();
        NodeId secondary =
                group.members().keySet().stream()
                        .filter(node -> !node.equals(group.primary()))
                        .findFirst()
                        .orElseThrow();
        SimDisk hung = cluster.simNode(secondary).disks().getFirst();

        cluster.pause(secondary);
        cluster.world()
                .runUntil(
                        () ->
                                !cluster.newest()
                                        .placementGroups()
                                        .get(group.id())
                                        .members()
                                        .containsKey(secondary),
                        SHORT);
        // The reply to its first join request is late, so it sends another, which is delayed.
        cluster.network().stall(group.primary(), secondary, 2 * SimWorld.SECOND);
        cluster.resume(secondary);
        cluster.world().runFor(SimWorld.SECOND);
        cluster.network().stall(secondary, group.primary(), REQUEST_DELAY);

        // As a learner, it queues writes that are committed without it.
        hung.keepBusy(HANG);
        byte[] bytes = new byte[Sizes.BLOCK_BYTES];
        Arrays.fill(bytes, (byte) 7);
        Payload data = Payload.of(bytes);
        int[] checksums = Blocks.checksummed(data).checksums();
        forEachChunk(
                cluster,
                volume,
                chunk -> new PgRequest.Write(group.id(), 1, chunk, 0, data, checksums));
        // Its catch-up times out, so it misses the trims.
        cluster.world().runFor(4 * SimWorld.SECOND);

        forEachChunk(
                cluster,
                volume,
                chunk -> new PgRequest.Trim(group.id(), 1, new BlockRange(chunk, 0, 1)));
        // The delayed request starts a comparison while the writes are still queued.
        cluster.world().runFor(SHORT);
        cluster.healAllFaults();
        cluster.convergence().await(LONG);

        assertThat(cluster.newest().placementGroups().get(group.id()).members())
                .containsKey(secondary);
        return hung.digests(group.id()).keySet().stream()
                .anyMatch(chunk -> chunk.volume().equals(volume));
    }

    private static void forEachChunk(
            SimulatedCluster cluster, VolumeId volume, Function<ChunkId, PgRequest> request) {
        List<PgReply> replies = new ArrayList<>();
        NodeId primary = cluster.newest().placementGroups().values().iterator().next().primary();
        SimNode.Life life = cluster.simNode(primary).life();
        for (int index = 0; index < CHUNKS; index++) {
            life.program()
                    .groups()
                    .submit(
                            request.apply(new ChunkId(volume, ChunkId.FIRST_LAYER, index)),
                            life.process().shard("client"),
                            replies::add);
        }
        assertThat(cluster.world().runUntil(() -> replies.size() == CHUNKS, SHORT)).isTrue();
        assertThat(replies).allMatch(PgReply.Done.class::isInstance);
    }
}
