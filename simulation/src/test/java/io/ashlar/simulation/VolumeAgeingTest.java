package io.ashlar.simulation;

import static io.ashlar.simulation.DirectVolumes.CHUNK_BLOCKS;
import static io.ashlar.simulation.DirectVolumes.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A volume's costs depend on the snapshots that exist, and not on those that were deleted. */
final class VolumeAgeingTest {
    private static final long SEED = 50;

    private final SimulatedCluster cluster =
            new SimulatedCluster(
                    SEED,
                    Options.random(SEED).on(3, 2, 1, 2).withEndWithPowerCut(false),
                    new ReplicationProgram(PgRules.ALL, ReplicationProgram.settings(SEED)),
                    false);
    private final DirectVolumes volumes = new DirectVolumes(cluster);

    @BeforeEach
    void start() {
        cluster.world().runFor(SimWorld.SECOND);
    }

    @Test
    void rollbacksLeaveOneSpanWithoutTheDiscardedWrites() {
        VolumeId id = volumes.create("v", 2);
        for (int round = 1; round <= 100; round++) {
            volumes.write(id, 0, (byte) round);
            long layer = volumes.snapshot(id, "s");
            volumes.write(id, 0, (byte) -1);
            volumes.write(id, CHUNK_BLOCKS, (byte) -1);
            volumes.apply(new SnapshotCommand.RollBack(id, 1, layer, "kept", 0));
            volumes.apply(new SnapshotCommand.DeleteSnapshot(id, layer));
            volumes.apply(new SnapshotCommand.DeleteSnapshot(id, layer + 1));
        }
        await(() -> volumes.record(id).layers().below().isEmpty());
        assertThat(volumes.record(id).layers().layers(id))
                .containsExactly(new LayerSpan(id, 1, 201));
        assertThat(volumes.read(id, 201, 0)).isEqualTo((byte) 100);
        assertThat(volumes.read(id, 201, CHUNK_BLOCKS)).isZero();
    }

    @Test
    void layersThatNoSnapshotSeparatesAreMerged() {
        VolumeId id = volumes.create("v", 1);
        volumes.write(id, 0, (byte) 100);
        long kept = 0;
        for (int block = 1; block < CHUNK_BLOCKS; block++) {
            long layer = volumes.snapshot(id, "s" + block);
            volumes.write(id, block, (byte) block);
            if (block == 8) {
                kept = layer;
            } else {
                volumes.apply(new SnapshotCommand.DeleteSnapshot(id, layer));
            }
        }
        await(() -> stored(id).size() == 3); // the snapshot's, the frozen rest, and the newest
        for (int block = 1; block < CHUNK_BLOCKS; block++) {
            assertThat(volumes.read(id, volumes.record(id).layer(), block)).isEqualTo((byte) block);
            assertThat(volumes.read(id, kept, block)).isEqualTo((byte) (block < 8 ? block : 0));
        }
    }

    @Test
    void aDiscardFreesWhatADeletedSnapshotHeld() {
        VolumeId id = volumes.create("v", 1);
        volumes.write(id, 3, (byte) 1);
        volumes.apply(new SnapshotCommand.DeleteSnapshot(id, volumes.snapshot(id, "s")));
        cluster.world().runFor(SimWorld.SECOND);
        BlockRange all = new BlockRange(volumes.record(id).chunk(0), 0, CHUNK_BLOCKS);
        volumes.ask(new PgRequest.Trim(volumes.group(id, 0), 1, all));
        await(() -> stored(id).stream().noneMatch(ChunkId::isOfFirstLayer));
    }

    @Test
    void diffAndReclaimVisitOnlyTheChangedChunks() {
        int chunks = 200;
        VolumeId id = volumes.create("v", chunks);
        for (long chunk = 0; chunk < chunks; chunk++) {
            volumes.write(id, chunk * CHUNK_BLOCKS, (byte) 1);
        }
        long older = volumes.snapshot(id, "older");
        List<Long> changed = List.of(2L, 64L, 130L, 198L);
        changed.forEach(chunk -> volumes.write(id, chunk * CHUNK_BLOCKS, (byte) 2));
        long newer = volumes.snapshot(id, "newer");

        long before = visits();
        var diff =
                new PgRequest.ListChanges(
                        volumes.group(id, 0),
                        new ChunkId(id, newer, 0),
                        chunks / 2,
                        Optional.of(new ChunkId(id, older, 0)));
        assertThat(ChunkPage.decode(volumes.ask(diff).data()).chunks())
                .map(ChunkChanges::index)
                .isEqualTo(changed);
        assertThat(visits() - before).isEqualTo(changed.size());

        volumes.apply(new SnapshotCommand.DeleteSnapshot(id, older));
        await(() -> stored(id).size() == chunks);
        cluster.world().runFor(SimWorld.SECOND);
        assertThat(visits() - before).isEqualTo(2L * changed.size());
    }

    private long visits() {
        return cluster.nodes().stream()
                .map(node -> cluster.simNode(node).life().program().counters().orElseThrow())
                .mapToLong(counters -> counters.layerScans.sum())
                .sum();
    }

    /** The volume's chunks on any member of the groups of its first two chunks. */
    private Set<ChunkId> stored(VolumeId id) {
        Set<ChunkId> all = new TreeSet<>();
        for (PgId pg : List.of(volumes.group(id, 0), volumes.group(id, 1))) {
            for (Member member :
                    cluster.log().newest().placementGroups().get(pg).members().values()) {
                all.addAll(cluster.disk(member.device()).digests(pg).keySet());
            }
        }
        all.removeIf(chunk -> !chunk.volume().equals(id));
        return all;
    }

    private void await(BooleanSupplier condition) {
        for (long waited = 0; waited < LONG && !condition.getAsBoolean(); waited += LONG / 300) {
            cluster.world().runFor(LONG / 300);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
