package io.ashlar.simulation.catchup;

import static io.ashlar.simulation.catchup.CatchUpRig.CHUNK_BLOCKS;
import static io.ashlar.simulation.catchup.CatchUpRig.SETTINGS;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A catch-up reads and copies what was missed (docs/dev/protocol.md, "Change records"). */
final class CatchUpCostTest {
    private static final long SEED = 112;
    private static final int CHUNKS = 16;
    private static final int WRITES = 200;
    private static final NodeId ABSENT = new NodeId(3);

    enum Meanwhile {
        NOTHING,
        PRIMARY_RESTARTS,
        ALL_LOSE_POWER,
        PRIMARY_IS_REBUILT,
        SPLIT
    }

    @ParameterizedTest
    @EnumSource(Meanwhile.class)
    void aLongAbsenceCostsTheMissedBlocks(Meanwhile event) {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS);
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        Set<Integer> missed = rig.scatter(volume, CHUNKS, WRITES);
        happen(event, rig);
        missed.addAll(rig.scatter(volume, CHUNKS, WRITES));

        long copied = rig.copiedBlocks();
        long read = rig.blocksRead();
        rig.methods.clear();
        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(rig.methods).containsExactly(CatchUpMethod.RECORD);
        assertThat(rig.copiedBlocks() - copied).isEqualTo(missed.size());
        assertThat(rig.blocksRead() - read).isEqualTo(missed.size());
    }

    private static void happen(Meanwhile event, CatchUpRig rig) {
        PgConfig group = rig.groups().iterator().next();
        NodeId primary = group.primary();
        switch (event) {
            case NOTHING -> {}
            case PRIMARY_RESTARTS -> {
                rig.stop(primary);
                rig.cluster.restart(primary);
            }
            case PRIMARY_IS_REBUILT -> {
                rig.stop(primary);
                assertThat(rig.cluster.replaceDisk(primary)).isTrue();
                rig.cluster.restart(primary);
            }
            case ALL_LOSE_POWER -> {
                group.members().keySet().forEach(rig.cluster::cutPower);
                group.members().keySet().forEach(rig.cluster::restart);
            }
            case SPLIT -> rig.cluster.submit(new ClusterCommand.SplitPool(group.id().pool(), 4));
        }
        rig.world.runFor(20 * SECOND);
        assertThat(rig.groups()).allMatch(each -> each.members().size() == 2);
        assertThat(rig.groups()).hasSize(event == Meanwhile.SPLIT ? 4 : 1);
    }

    @Test
    void trimmedChunksAreErasedWithoutARead() {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS);
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        for (int chunk = 1; chunk < CHUNKS; chunk++) {
            rig.trim(volume, chunk);
        }
        Set<Integer> missed = rig.scatter(volume, 1, WRITES);
        List<BlockRange> copies = new ArrayList<>();
        rig.onWrites(
                ABSENT,
                op -> {
                    if (op instanceof StoreOp.Copy copy) {
                        copies.add(copy.range());
                    }
                });
        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(copies.stream().mapToInt(BlockRange::count).sum()).isEqualTo(missed.size());
    }

    /** Blocks that end with their own CRC-32C, as some file systems' do, have equal checksums. */
    @Test
    void aComparisonCopiesTheDifferingBlocksEvenWithEqualChecksums() {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS.withChangedRangesMax(CHUNKS / 2));
        VolumeId volume = rig.fill("pool", CHUNKS);
        Payload before = withOwnChecksum(1);
        Payload after = withOwnChecksum(2);
        assertThat(Blocks.checksummed(after).checksums())
                .isEqualTo(Blocks.checksummed(before).checksums());
        rig.await(rig.write(volume, CHUNKS - 1, 5, before));
        rig.stop(ABSENT);
        rig.await(rig.write(volume, CHUNKS - 1, 5, after));
        Set<Integer> missed = rig.scatter(volume, CHUNKS - 1, WRITES);
        long copied = rig.copiedBlocks();

        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(rig.methods).containsExactly(CatchUpMethod.NO_RECORD);
        assertThat(rig.copiedBlocks() - copied).isEqualTo(missed.size() + 1);
    }

    @Test
    void repeatedWritesDoNotFillTheRecord() {
        CatchUpRig rig =
                CatchUpRig.ofOneGroup(SEED, SETTINGS.withChangedRangesMax(4 * CHUNK_BLOCKS));
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        Set<Integer> missed = rig.scatter(volume, 1, 6 * CHUNK_BLOCKS);
        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(rig.methods).containsExactly(CatchUpMethod.RECORD);
        assertThat(rig.copiedBlocks()).isEqualTo(missed.size());
    }

    /**
     * A catch-up before format version 5 left a record of what it lacked. This one names nothing,
     * and the log has every entry.
     */
    @Test
    void aCatchUpThatAnOldReleaseLeftUnfinishedIsCompleted() {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS);
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        PgId pg = rig.groups().iterator().next().id();
        // version 1, present, the trusted sequence number, not all dirty, no dirty ranges
        byte[] state = ByteBuffer.allocate(15).put((byte) 1).put((byte) 1).putLong(CHUNKS).array();
        var block = new BlockRange(new ChunkId(volume, ChunkId.FIRST_LAYER, 1), 5, 1);
        rig.storeOn(
                ABSENT,
                new StoreOp.Copy(pg, block, Blocks.checksummed(withOwnChecksum(1))),
                new StoreOp.PutState(pg, Payload.of(state)));
        Set<Integer> missed = rig.scatter(volume, 1, 10);
        long copied = rig.copiedBlocks();

        rig.cluster.restart(ABSENT);
        rig.awaitEqualReplicas();

        assertThat(rig.methods).containsExactly(CatchUpMethod.UNTRUSTED_LOG);
        assertThat(rig.copiedBlocks() - copied).isEqualTo(missed.size() + 1);
    }

    /** A comparison before format version 5 missed such a block. */
    @Test
    void afterAnUpgradeAScrubRepairsADifferenceThatChecksumsHide() {
        Options options = CalmOptions.of(SEED, new Options.Cluster(3, 1, 3, 1, 1));
        var rig =
                new CatchUpRig(
                        SEED, options.with(options.operation().withFirstFormat(5)), SETTINGS);
        VolumeId volume = rig.fill("pool", 2);
        rig.await(rig.write(volume, 1, 5, withOwnChecksum(2)));
        rig.stop(ABSENT);
        PgId pg = rig.groups().iterator().next().id();
        var block = new BlockRange(new ChunkId(volume, ChunkId.FIRST_LAYER, 1), 5, 1);
        rig.storeOn(ABSENT, new StoreOp.Copy(pg, block, Blocks.checksummed(withOwnChecksum(1))));
        rig.cluster.restart(ABSENT);
        rig.until(rig::isWhole);
        Supplier<Payload> stored =
                () ->
                        rig.disk(ABSENT)
                                .inCache(
                                        pg,
                                        rig.cluster
                                                .newest()
                                                .volumes()
                                                .get(volume)
                                                .layers()
                                                .layers(volume),
                                        block)
                                .data();
        assertThat(stored.get()).isEqualTo(withOwnChecksum(1));

        rig.cluster.expectInconsistencies();
        while (rig.cluster.upgradeNode()) {
            rig.world.runFor(10 * SECOND);
        }
        assertThat(stored.get()).isEqualTo(withOwnChecksum(2));
    }

    /** The group has one member meanwhile, so it must not wait for the other's record. */
    @Test
    void aBriefAbsenceDoesNotCostTheRecordOfALongOne() {
        CatchUpRig rig = CatchUpRig.ofOneGroup(SEED, SETTINGS);
        VolumeId volume = rig.fill("pool", CHUNKS);
        rig.stop(ABSENT);
        rig.scatter(volume, CHUNKS, 5 * WRITES);
        NodeId brief = new NodeId(2);
        rig.stop(brief);
        Set<Integer> missed = rig.scatter(volume, CHUNKS, WRITES);
        List<ChangedRange> received = new ArrayList<>();
        rig.onWrites(
                brief,
                op -> {
                    if (op instanceof StoreOp.NoteChanges note && note.isCopy()) {
                        received.addAll(note.ranges());
                    }
                });
        rig.cluster.restart(brief);
        rig.until(() -> rig.groups().iterator().next().members().containsKey(brief));
        assertThat(received).isNotEmpty().hasSizeLessThanOrEqualTo(missed.size());

        rig.stop(new NodeId(1));
        rig.cluster.restart(ABSENT);
        rig.until(() -> rig.groups().iterator().next().members().containsKey(ABSENT));
        rig.cluster.restart(new NodeId(1));
        rig.awaitEqualReplicas();
        assertThat(rig.methods).noneMatch(CatchUpMethod::isFull);
    }

    private static Payload withOwnChecksum(int value) {
        ByteBuffer block =
                ByteBuffer.allocate(Sizes.BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(value);
        int end = Sizes.BLOCK_BYTES - Integer.BYTES;
        return Payload.of(block.putInt(end, Crc32c.of(block.array(), 0, end)).array());
    }
}
