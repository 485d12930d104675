package io.ashlar.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgReply;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Unallocated chunks cost a placement group neither pages of a listing nor log entries. */
final class SparseVolumeTest {
    private static final long SEED = 51;
    private static final int CHUNKS = 1 << 20;

    private final SimulatedCluster cluster = IdleCluster.ofThreeNodes(SEED);
    private ScriptedVolume volume;
    private PgConfig group;
    private NodeId primary;

    @BeforeEach
    void createVolume() {
        volume = new ScriptedVolume(cluster, CHUNKS, 16 * Sizes.BLOCK_BYTES);
        assertThat(cluster.newest().placementGroups()).hasSize(1);
        group = cluster.newest().placementGroups().get(volume.groupOf(0));
        primary = group.primary();
    }

    @Test
    void anEmptyVolumeIsListedInOnePage() {
        assertThat(volume.list(primary, 0, CHUNKS)).isEqualTo(new ChunkPage(List.of(), CHUNKS));
    }

    @Test
    void onlyAllocatedChunksFillAPage() {
        List<Long> written = new ArrayList<>();
        for (long i = 0; i < ChunkPage.CHUNKS_MAX + 10; i++) {
            written.add(i / 2 * 7_000 + i % 2);
        }
        written.add(CHUNKS - 1L);
        written.forEach(chunk -> volume.write(primary, chunk));

        ChunkPage first = volume.list(primary, 0, CHUNKS);
        ChunkPage second = volume.list(primary, first.next(), CHUNKS - (int) first.next());

        assertThat(first.chunks())
                .extracting(ChunkChanges::index)
                .isEqualTo(written.subList(0, ChunkPage.CHUNKS_MAX));
        assertThat(second.chunks())
                .extracting(ChunkChanges::index)
                .isEqualTo(written.subList(ChunkPage.CHUNKS_MAX, written.size()));
        assertThat(second.next()).isEqualTo(CHUNKS);
    }

    @Test
    void aListingEndsAtTheRequestedCount() {
        volume.write(primary, 9);
        volume.write(primary, 10);

        ChunkPage page = volume.list(primary, 0, 10);

        assertThat(page.chunks()).extracting(ChunkChanges::index).containsExactly(9L);
        assertThat(page.next()).isEqualTo(10);
    }

    @Test
    void onlyTrimsOfAllocatedChunksAreLogged() {
        volume.write(primary, 3);
        volume.write(primary, 70);
        long before = lastSequence();

        for (int round = 0; round < 2; round++) {
            for (long chunk = 0; chunk < 100; chunk++) {
                assertThat(volume.trim(primary, chunk)).isInstanceOf(PgReply.Done.class);
            }
        }

        assertThat(lastSequence() - before).isEqualTo(2);
        assertThat(volume.list(primary, 0, CHUNKS).chunks()).isEmpty();
    }

    /**
     * The primary's store is empty already, but a secondary that may lead next still has the data.
     */
    @Test
    void aTrimWaitsForAnUncommittedTrimOfItsRange() {
        volume.write(primary, 3);
        secondaries().forEach(node -> cluster.network().stall(primary, node, 500 * SimWorld.MILLI));
        AtomicReference<PgReply> first = startTrim(3);
        cluster.world().runFor(200 * SimWorld.MILLI);
        AtomicReference<PgReply> second = startTrim(3);
        cluster.world().runFor(200 * SimWorld.MILLI);

        assertThat(first).hasNullValue();
        assertThat(second).hasNullValue();
        cluster.world().runFor(SimWorld.SECOND);
        assertThat(second.get()).isInstanceOf(PgReply.Done.class);
    }

    /** A primary that is cut off cannot know what its successor has written. */
    @Test
    void aPrimaryWithoutALeaseDoesNotAcknowledgeATrim() {
        volume.write(primary, 0);
        cluster.freezeView(primary, 60 * SimWorld.SECOND);
        for (NodeId secondary : secondaries()) {
            cluster.network().cut(primary, secondary);
            cluster.network().cut(secondary, primary);
        }
        cluster.world().runFor(1_700 * SimWorld.MILLI);

        AtomicReference<PgReply> reply = startTrim(3);
        cluster.world().runFor(200 * SimWorld.MILLI);

        assertThat(reply).hasNullValue();
    }

    private List<NodeId> secondaries() {
        return group.members().keySet().stream().filter(node -> !node.equals(primary)).toList();
    }

    private AtomicReference<PgReply> startTrim(long chunk) {
        return volume.start(primary, volume.trimOf(chunk));
    }

    private long lastSequence() {
        return cluster.simNode(primary).disks().getFirst().lastSequence(group.id());
    }
}
