package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.CHUNK_BLOCKS;
import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.world.SimDisk;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Catch-ups finish despite faults and load, and the least redundant groups go first. */
final class CatchUpUnderFaultsTest {
    private static final long SEED = 113;
    private static final int CHUNKS = 32;
    private static final int BLOCKS = CHUNKS * CHUNK_BLOCKS;
    private static final long MIB = 1 << 20;
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId LEARNER = new NodeId(3);

    enum Fault {
        LEARNER_LOSES_POWER,
        LEARNER_STALLS,
        PRIMARY_RESTARTS
    }

    /** Each of three faults may cost the chunk that was being copied, and the copies in flight. */
    @ParameterizedTest
    @CsvSource({
        "LEARNER_LOSES_POWER, false",
        "LEARNER_LOSES_POWER, true",
        "LEARNER_STALLS, false",
        "LEARNER_STALLS, true",
        "PRIMARY_RESTARTS, false",
        "PRIMARY_RESTARTS, true"
    })
    void aCatchUpContinuesWhereItWas(Fault fault, boolean isRebuild) {
        CatchUpRig rig =
                CatchUpRig.ofOneGroup(
                        SEED, SETTINGS.withLogEntriesMax(8).withCopyBytesInFlight(512 << 10));
        rig.limitCopies(MIB, MIB);
        VolumeId small = rig.fill("pool", 1);
        rig.stop(LEARNER);
        if (isRebuild) {
            assertThat(rig.cluster.replaceDisk(LEARNER)).isTrue();
        }
        rig.fill("pool", CHUNKS);
        rig.cluster.restart(LEARNER);

        for (int quarter = 1; quarter <= 3; quarter++) {
            int blocks = quarter * BLOCKS / 4;
            rig.until(() -> rig.copiedBlocks() >= blocks);
            assertThat(rig.isWhole()).isFalse();
            inject(fault, rig, small);
        }
        rig.awaitEqualReplicas();

        assertThat(rig.copiedBlocks()).isLessThan(BLOCKS + 7L * CHUNK_BLOCKS);
    }

    /** The writes change a chunk that the catch-up has done. */
    private static void inject(Fault fault, CatchUpRig rig, VolumeId small) {
        NodeId primary = rig.groups().iterator().next().primary();
        switch (fault) {
            case LEARNER_LOSES_POWER -> {
                rig.cluster.cutPower(LEARNER);
                rig.scatter(small, 1, 20);
                rig.cluster.restart(LEARNER);
            }
            case LEARNER_STALLS -> {
                rig.disk(LEARNER).hang(3 * SECOND);
                rig.world.runFor(2 * SECOND);
                rig.scatter(small, 1, 20);
            }
            case PRIMARY_RESTARTS -> {
                rig.cluster.kill(primary);
                rig.until(() -> !rig.groups().iterator().next().members().containsKey(primary));
                rig.scatter(small, 1, 20);
                rig.cluster.restart(primary);
            }
        }
    }

    /** With large writes, commits would wait for it, so each stall costs the copies in flight. */
    @ParameterizedTest
    @ValueSource(ints = {4 << 10, 128 << 10})
    void anSsdThatStallsUnderTheCopiesCatchesUp(int writeBytes) {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS.withCopyBytesInFlight(2 << 20));
        VolumeId busy = rig.fill("pool", 1);
        rig.stop(LEARNER);
        rig.fill("pool", CHUNKS);
        SimDisk disk = rig.disk(LEARNER);
        long[] takenBlocks = new long[1];
        rig.onWrites(
                LEARNER,
                op -> {
                    takenBlocks[0] += op instanceof StoreOp.Copy copy ? copy.range().count() : 0;
                    if (takenBlocks[0] > BLOCKS / 4) {
                        takenBlocks[0] = 0;
                        disk.hang(1_500 * MILLI);
                    }
                });
        rig.keepWriting(busy, 1, writeBytes, 20 * MILLI, () -> !rig.isWhole());
        rig.cluster.restart(LEARNER);

        assertThat(rig.world.runUntil(rig::isWhole, 60 * SECOND)).isTrue();
        rig.awaitEqualReplicas();
    }

    @Test
    void aLearnerThatIsAlwaysBehindWithEntriesStillGetsCopies() {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS);
        VolumeId busy = rig.fill("pool", 16);
        rig.stop(LEARNER);
        rig.fill("pool", 4);
        assertThat(rig.cluster.replaceDisk(LEARNER)).isTrue();
        rig.disk(LEARNER).slowDown(100 * MILLI);
        rig.cluster.restart(LEARNER);
        rig.until(() -> !rig.methods.isEmpty());
        for (int client = 0; client < 16; client++) {
            rig.keepWriting(busy, 16, 256 << 10, 0, () -> !rig.isWhole());
        }

        assertThat(rig.world.runUntil(rig::isWhole, 20 * SECOND)).isTrue();
        rig.awaitEqualReplicas();
    }

    /** The two groups share only the learner's node, or only the primary's. */
    @ParameterizedTest
    @CsvSource({"1, 4", "2, 3"})
    void aGroupWithOneReplicaGoesBeforeARebalance(int rebalancePrimary, int rebalanceTarget) {
        CatchUpRig rig =
                new CatchUpRig(
                        SEED,
                        CalmOptions.of(SEED, new Options.Cluster(4, 1, 2, 1, 1)),
                        SETTINGS.withCopyBytesInFlight(512 << 10));
        NodeId source = new NodeId(rebalancePrimary);
        PgId degraded = createPool(rig, "degraded", 2, FIRST, LEARNER);
        PgId moving = createPool(rig, "moving", 1, source);
        rig.fill("degraded", CHUNKS);
        rig.fill("moving", CHUNKS);
        rig.limitCopies(MIB / 4, 4 * MIB);
        rig.stop(LEARNER);
        assertThat(rig.cluster.replaceDisk(LEARNER)).isTrue();
        rig.cluster.restart(LEARNER);
        rig.until(() -> rig.copiedBlocks() > 0);
        PgConfig config = rig.cluster.newest().placementGroups().get(moving);
        NodeId target = new NodeId(rebalanceTarget);
        rig.cluster.submit(
                new ClusterCommand.RetargetGroup(
                        moving,
                        config.placement(),
                        new Placement(target, new TreeSet<>(List.of(target)))));

        rig.until(() -> rig.isWhole(rig.cluster.newest().placementGroups().get(degraded)));
        assertThat(rig.disk(target).chunks(moving)).hasSizeLessThan(CHUNKS / 4);
        rig.awaitEqualReplicas();
    }

    @Test
    void aGroupWhoseOnlyDiskHangsDelaysNoOther() {
        CatchUpRig rig =
                new CatchUpRig(
                        SEED, CalmOptions.of(SEED, new Options.Cluster(5, 1, 2, 1, 1)), SETTINGS);
        rig.limitCopies(MIB / 16, 64 * MIB);
        createPool(rig, "stuck", 2, FIRST, LEARNER);
        rig.fill("stuck", CHUNKS);
        rig.stop(LEARNER);
        assertThat(rig.cluster.replaceDisk(LEARNER)).isTrue();
        rig.cluster.restart(LEARNER);
        rig.until(() -> rig.copiedBlocks() > 0);
        rig.disk(FIRST).hangReads(CatchUpRig.TIMEOUT);
        rig.world.runFor(3 * SECOND);

        long now = rig.cluster.runningOn(FIRST).orElseThrow().clock().nanos();
        assertThat(rig.isWhole()).isFalse();
        assertThat(
                        ScriptedVolume.groupsOf(rig.cluster, FIRST)
                                .copies()
                                .priority()
                                .isOutranked(2, now))
                .isFalse();
    }

    private static PgId createPool(CatchUpRig rig, String name, int replicas, NodeId... nodes) {
        var placement = new Placement(nodes[0], new TreeSet<>(List.of(nodes)));
        int id = rig.cluster.newest().nextPoolId();
        assertThat(
                        rig.cluster.submit(
                                new ClusterCommand.CreatePool(
                                        name, replicas, 1, List.of(placement))))
                .isInstanceOf(Outcome.Applied.class);
        return new PgId(id, 0);
    }
}
