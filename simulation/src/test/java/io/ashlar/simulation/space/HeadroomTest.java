package io.ashlar.simulation.space;

import static io.ashlar.simulation.space.FilledCluster.CHUNKS;
import static io.ashlar.simulation.space.FilledCluster.CHUNK_BLOCKS;
import static io.ashlar.simulation.world.SimDisk.HEADROOM_BLOCKS;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.promises.Contents;
import io.ashlar.simulation.world.SimDisk;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Background work leaves the headroom to hosts and resumes when there is space, and full disks can
 * be freed (docs/dev/protocol.md, "Headroom").
 */
@Tag("long")
final class HeadroomTest {
    private static final int DATA_BLOCKS = CHUNKS * CHUNK_BLOCKS;

    /** With one group, its replicas are on the first nodes. */
    private static FilledCluster cluster(int nodes, int disks, int replicas, int groups) {
        return new FilledCluster(
                new Options.Cluster(nodes, disks, replicas, 1, groups), PgRules.ALL);
    }

    private static Collection<PgConfig> groups(FilledCluster data) {
        return data.cluster.newest().placementGroups().values();
    }

    @Test
    void encodingLeavesASmallNodeWritableAndCanBeUndone() {
        FilledCluster data = cluster(3, 1, 2, 1);
        data.leave(data.disk(3), DATA_BLOCKS / 4);

        data.setCode("2+1");
        data.run(20);
        assertThat(data.disk(3).availableBlocks()).isBetween(1L, HEADROOM_BLOCKS);

        data.setCode("none");
        data.run(20);
        assertThat(data.pool().coding().isActive()).isFalse();
        assertThat(data.disk(3).availableBlocks()).isEqualTo(DATA_BLOCKS / 4);
        data.verify();
    }

    @Test
    void aCodeThatTakesMoreSpaceWaitsForIt() {
        FilledCluster data = cluster(6, 1, 3, 1);
        data.setCode("4+2");
        data.run(20);
        data.disks().forEach(disk -> data.leave(disk, HEADROOM_BLOCKS + 8));

        data.setCode("2+2");
        data.run(20);
        assertThat(data.disks()).allMatch(disk -> disk.availableBlocks() > 0);
        assertThat(data.pool().coding().left().isEmpty()).isFalse();

        data.disks().forEach(disk -> disk.limitTo(SimDisk.UNLIMITED));
        data.run(20);
        assertThat(data.pool().coding().left().isEmpty()).isTrue();
        data.verify();
    }

    @Test
    void decodingWaitsForASecondarysSpace() {
        FilledCluster data = cluster(3, 1, 2, 1);
        data.setCode("2+1");
        data.run(20);
        data.leave(data.disk(2), HEADROOM_BLOCKS);
        data.run(1);

        data.setCode("none");
        data.run(20);
        assertThat(data.disk(2).availableBlocks()).isEqualTo(HEADROOM_BLOCKS);
        assertThat(data.write(0, 1, 2)).isInstanceOf(PgReply.Done.class);

        data.disk(2).limitTo(SimDisk.UNLIMITED);
        data.run(20);
        assertThat(data.pool().coding().isActive()).isFalse();
        data.verify();
    }

    @Test
    void aRebuildLeavesItsTargetWritableAndResumes() {
        FilledCluster data = cluster(3, 1, 2, 1);
        data.leave(data.disk(3), DATA_BLOCKS / 2);

        data.cluster.kill(new NodeId(2));
        data.run(90);
        assertThat(data.disk(3).availableBlocks()).isBetween(1L, HEADROOM_BLOCKS);

        data.disk(3).limitTo(SimDisk.UNLIMITED);
        data.run(20);
        assertThat(groups(data)).allMatch(group -> group.members().containsKey(new NodeId(3)));
        data.verify();
    }

    @Test
    void aStaleReplicaCountsUntilItsRebuildEnds() {
        FilledCluster data = cluster(3, 1, 2, 1);
        NodeId stale = new NodeId(2);
        data.leave(data.disk(3), DATA_BLOCKS / 2);
        data.cluster.kill(stale);
        data.run(20);
        data.cluster.planner().drain(stale);
        data.cluster.restart(stale);
        data.run(10);
        assertThat(groups(data)).noneMatch(group -> group.targets().contains(stale));
        assertThat(data.replicasOutOfSync(2)).isOne();

        data.disk(3).limitTo(SimDisk.UNLIMITED);
        data.run(20);
        assertThat(data.replicasOutOfSync(2)).isZero();
    }

    @Test
    void aRebuildGoesOnOnAnotherDiskOfItsNode() {
        for (int small = 0; small < 2; small++) {
            FilledCluster data = cluster(3, 2, 2, 1);
            List<SimDisk> disks = data.cluster.disksOf(new NodeId(3));
            data.leave(disks.get(small), DATA_BLOCKS / 2);
            data.leave(disks.get(1 - small), DATA_BLOCKS / 2 + 1);

            data.cluster.kill(new NodeId(2));
            data.cluster
                    .world()
                    .runUntil(
                            () ->
                                    disks.stream()
                                            .anyMatch(disk ->
                                                    disk.availableBlocks() < DATA_BLOCKS / 2),
                            60_000_000_000L);
            disks.stream()
                    .filter(disk -> disk.availableBlocks() >= DATA_BLOCKS / 2)
                    .forEach(disk -> disk.limitTo(SimDisk.UNLIMITED));
            data.run(30);

            assertThat(groups(data)).allMatch(group -> group.members().containsKey(new NodeId(3)));
        }
    }

    @Test
    void aReplicaThatReturnsCatchesUpWithoutHeadroom() {
        FilledCluster data = cluster(3, 1, 3, 1);
        data.leave(data.disk(3), HEADROOM_BLOCKS / 2);
        data.cluster.kill(new NodeId(3));
        data.run(3);
        overwriteMoreThanTheLogKeeps(data);

        data.cluster.restart(new NodeId(3));
        data.run(30);

        assertThat(groups(data)).allMatch(group -> group.members().size() == 3);
    }

    @Test
    void aCatchUpWhoseFirstWriteIsRefusedStartsAgain() {
        FilledCluster data = cluster(3, 1, 3, 1);
        data.cluster.kill(new NodeId(3));
        data.run(3);
        overwriteMoreThanTheLogKeeps(data);

        data.disk(3).refuseWrites(1, 10 * SECOND);
        data.cluster.restart(new NodeId(3));
        data.run(10);
        assertThat(groups(data)).allMatch(group -> group.members().size() == 2);

        data.run(30);
        assertThat(groups(data)).allMatch(group -> group.members().size() == 3);
        data.verify();
    }

    /** A replica that has missed this is compared with the primary's. */
    private static void overwriteMoreThanTheLogKeeps(FilledCluster data) {
        for (int i = 0; i <= ReplicationSettings.DEFAULT.logEntriesMax() / CHUNKS; i++) {
            data.overwrite(1, 2 + i % 100);
        }
    }

    @Test
    void aMoveToASmallDiskIsCancelledWhileThatIsWritable() {
        FilledCluster data = cluster(3, 2, 3, 1);
        SimDisk small =
                data.cluster.disksOf(new NodeId(1)).stream()
                        .filter(disk -> disk.availableBlocks() == SimDisk.UNLIMITED)
                        .findFirst()
                        .orElseThrow();
        data.leave(small, DATA_BLOCKS / 2);
        long[] least = {DATA_BLOCKS};

        for (int i = 0; i < 8; i++) {
            data.cluster.moveReplicas(new NodeId(1));
            data.cluster
                    .world()
                    .runUntil(
                            () -> {
                                least[0] = Math.min(least[0], small.availableBlocks());
                                return false;
                            },
                            3_000_000_000L);
        }

        assertThat(least[0]).isBetween(1L, HEADROOM_BLOCKS);
    }

    @Test
    void deletingASnapshotCompactsStripesOnFullDisks() {
        FilledCluster data = cluster(3, 1, 2, 1);
        long snapshot = encodeSnapshot(data);
        data.disks().forEach(disk -> disk.setFull(true, false));
        long before = data.availableBlocks();

        data.apply(new SnapshotCommand.DeleteSnapshot(data.volume, snapshot));
        data.run(30);

        assertThat(data.availableBlocks() - before).isEqualTo(DATA_BLOCKS / 2 * 3 / 2);
        data.verify();
    }

    @Test
    void deletingASnapshotStopsNoReadsOnDisksWithoutAReserve() {
        FilledCluster data = cluster(3, 1, 2, 1);
        long snapshot = encodeSnapshot(data);
        data.disks().forEach(disk -> disk.setFull(true, true));
        data.run(3);

        data.apply(new SnapshotCommand.DeleteSnapshot(data.volume, snapshot));
        data.run(30);

        assertThat(groups(data)).allMatch(group -> group.members().size() == 2);
        data.verify();
    }

    /** Half of each stripe is then the snapshot's alone. */
    private static long encodeSnapshot(FilledCluster data) {
        data.setCode("2+1");
        data.run(20);
        long snapshot = data.snapshot();
        data.overwrite(CHUNK_BLOCKS / 2, 2);
        return snapshot;
    }

    @Test
    void deletingDataLetsAReturningReplicaCatchUp() {
        var data = new FilledCluster(new Options.Cluster(3, 1, 3, 2, 1), PgRules.ALL);
        var contents = new Contents(data.cluster);
        VolumeId large = contents.create("large", "pool", 64, 1 << 16);
        data.leave(data.disk(3), 12);
        data.cluster.kill(new NodeId(3));
        data.run(3);
        data.snapshot();
        overwriteMoreThanTheLogKeeps(data);
        data.cluster.restart(new NodeId(3));
        data.run(10);

        data.apply(new VolumeCommand.DeleteVolume(large, contents.record(large).accessEpoch()));
        data.run(90);

        assertThat(data.cluster.newest().placementGroups().values())
                .allMatch(group -> group.members().size() == 3);
        data.verify();
    }
}
