package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ExternalBase;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a volume's blocks at their primary, through its layers: from the newest layer, falling back
 * to older ones (docs/protocol.md, "Layers"). Older layers are frozen, so they can be read at any
 * time. Owned by the group's shard.
 */
public final class LayeredReader {
    private final PrimaryTerm primary;
    private final GroupContext group;
    private final Replica replica;
    private final BlockRepair repair;
    private final BaseBlocks bases;

    public LayeredReader(
            PrimaryTerm primary,
            GroupContext group,
            Replica replica,
            BlockRepair repair,
            BaseBlocks bases) {
        this.primary = primary;
        this.group = group;
        this.replica = replica;
        this.repair = repair;
        this.bases = bases;
    }

    /** Whether the chunk belongs to a frozen layer. */
    public boolean isFrozen(ChunkId chunk) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        return volume != null && chunk.layer() < volume.layer();
    }

    /** Returns the layers below a chunk's newest layer, newest first. */
    public List<LayerSpan> beneath(ChunkId chunk) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        return volume == null ? List.of() : volume.layers().beneath(volume.id());
    }

    /**
     * Reads a range through all layers, once no write to it is in flight.
     *
     * @param done receives null if no member has it intact
     * @param unavailable runs instead if the volume's base does not answer
     */
    public void read(BlockRange range, Consumer<@Nullable Blocks> done, Runnable unavailable) {
        List<LayerSpan> beneath = beneath(range.chunk());
        ExternalBase base = bases.of(range.chunk().volume());
        repair.readLocal(
                range,
                own -> {
                    if (own == null) {
                        done.accept(null);
                    } else if (base != null) {
                        complete(beneath, base, range, own, done, unavailable);
                    } else {
                        complete(beneath, range, own, done);
                    }
                });
    }

    /**
     * Fills absent blocks from older layers. Passes null if no member has them intact.
     *
     * @param own the range's blocks in the newest layer
     */
    public void complete(
            List<LayerSpan> beneath,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done) {
        if (!own.hasAbsent()) {
            done.accept(own);
        } else if (beneath.isEmpty()) {
            done.accept(own.over(Blocks.zeros(own.count())));
        } else {
            readLayers(
                    beneath, range, below -> done.accept(below == null ? null : own.over(below)));
        }
    }

    /**
     * Like the method above, for a volume that had this base before {@code own} was read. It has
     * older layers only after a recovery.
     */
    public void complete(
            List<LayerSpan> beneath,
            ExternalBase base,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
        if (!own.hasAbsent()) {
            done.accept(own);
        } else if (beneath.isEmpty() || volume == null) {
            bases.complete(base, range, own, done, unavailable);
        } else {
            bases.own(
                    volume,
                    range.chunk().index(),
                    range.chunk().layer() - 1,
                    frozen ->
                            readLayers(
                                    beneath,
                                    range,
                                    below -> {
                                        if (below == null) {
                                            done.accept(null);
                                            return;
                                        }
                                        int[] checksums = below.checksums().clone();
                                        Arrays.setAll(
                                                checksums,
                                                i ->
                                                        frozen.get(range.first() + i)
                                                                        || !below.isZero(i)
                                                                ? checksums[i]
                                                                : Blocks.ABSENT);
                                        complete(
                                                List.of(),
                                                base,
                                                range,
                                                own.over(new Blocks(below.data(), checksums)),
                                                done,
                                                unavailable);
                                    }));
        }
    }

    /**
     * Reads from frozen layers, repairing corrupt blocks. Passes null if no member has them intact.
     */
    public void readLayers(
            List<LayerSpan> layers, BlockRange range, Consumer<@Nullable Blocks> done) {
        replica.device()
                .readLayers(
                        group.id(),
                        layers,
                        range,
                        group.shard(),
                        result -> {
                            if (primary.isClosed()) {
                                return;
                            }
                            switch (result) {
                                case ReadResult.Ok(Blocks blocks) -> done.accept(blocks);
                                case ReadResult.Corrupt(ChunkId chunk, int block, _) ->
                                        repair.repair(
                                                new BlockRange(chunk, block, 1),
                                                repaired -> {
                                                    if (repaired) {
                                                        readLayers(layers, range, done);
                                                    } else {
                                                        done.accept(null);
                                                    }
                                                });
                                case ReadResult.Failed(String reason) -> group.leave(reason);
                            }
                        });
    }

    /** Checks whether the range's own layer may contain any of its blocks. */
    public void mayStore(BlockRange range, Consumer<Boolean> done) {
        ChunkId chunk = range.chunk();
        LayerSpan own = new LayerSpan(chunk.volume(), chunk.layer(), chunk.layer());
        mayBeInOlderLayers(new ArrayDeque<>(List.of(own)), range, done);
    }

    /** Checks whether any older layer may contain blocks of the range. */
    public void mayBeInOlderLayers(BlockRange range, Consumer<Boolean> done) {
        mayBeInOlderLayers(new ArrayDeque<>(beneath(range.chunk())), range, done);
    }

    private void mayBeInOlderLayers(
            Deque<LayerSpan> left, BlockRange range, Consumer<Boolean> done) {
        LayerSpan span = left.poll();
        if (span == null) {
            done.accept(false);
            return;
        }
        VolumeId volume = span.volume();
        replica.device()
                .layers(
                        group.id(),
                        volume,
                        range.chunk().index(),
                        group.shard(),
                        found -> {
                            if (found.mayHave(span, range)) {
                                done.accept(true);
                            } else {
                                mayBeInOlderLayers(left, range, done);
                            }
                        });
    }
}
