package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a volume's blocks at their primary, through its layers: from the newest layer, falling back
 * to older ones (docs/dev/protocol.md, "Layers"). Older layers may be merged or freed as soon as
 * the volume stops using them, so a result is valid only if {@link #isCurrent} holds when it
 * arrives. Owned by the group's shard.
 */
public final class LayeredReader {
    /**
     * The sources of the blocks that a volume's newest layer lacks.
     *
     * @param spans newest first
     */
    public record Underlay(List<LayerSpan> spans, @Nullable ExternalBase base) {}

    private final PgRules rules;

    private final GroupContext group;
    private final Replica replica;
    private final BlockRepair repair;
    private final BaseBlocks bases;
    private final StripeMaps maps;
    private final FrozenReader frozenLayers;

    public LayeredReader(
            PgRules rules,
            GroupContext group,
            BlockRepair repair,
            BaseBlocks bases,
            StripeMaps maps,
            FrozenReader frozen) {
        this.maps = maps;
        this.frozenLayers = frozen;
        this.rules = rules;

        this.group = group;
        this.replica = group.replica();
        this.repair = repair;
        this.bases = bases;
    }

    /** Whether the chunk belongs to a frozen layer. */
    public boolean isFrozen(ChunkId chunk) {
        VolumeRecord volume = group.view().volumes().get(chunk.volume());
        return volume != null && chunk.layer() < volume.layer();
    }

    /** Returns a volume's underlay in the current view; an empty one if it is deleted. */
    public Underlay underlay(VolumeId id) {
        VolumeRecord volume = group.view().volumes().get(id);
        return new Underlay(volume == null ? List.of() : volume.layers().beneath(id), bases.of(id));
    }

    /**
     * Whether what was read through this underlay is valid (docs/dev/protocol.md, "Layered reads").
     */
    public boolean isCurrent(VolumeId volume, Underlay used) {
        return used.equals(underlay(volume)) || !rules.has(Rule.LAYERS_UNCHANGED);
    }

    /**
     * Reads a range through all layers, once no write to it is in flight.
     *
     * @param done receives null if no member has it intact
     * @param unavailable runs instead if the volume's base or fragments do not answer, or if the
     *     range's layer is no longer the newest
     */
    public void read(BlockRange range, Consumer<@Nullable Blocks> done, Runnable unavailable) {
        VolumeId id = range.chunk().volume();
        Underlay underlay = underlay(id);
        Consumer<@Nullable Blocks> validate =
                blocks -> {
                    if (isCurrent(id, underlay)) {
                        done.accept(blocks);
                    } else if (isFrozen(range.chunk()) || group.isDeleted(id)) {
                        unavailable.run();
                    } else {
                        read(range, done, unavailable);
                    }
                };
        repair.readLocal(
                range,
                own -> {
                    if (own == null) {
                        done.accept(null);
                    } else {
                        complete(underlay, range, own, validate, unavailable);
                    }
                });
    }

    /**
     * Fills absent blocks from the underlay. The caller must check that it is still current.
     *
     * @param underlay from before {@code own} was read
     * @param own the range's blocks in the newest layer
     * @param done receives null if no member has them intact
     * @param unavailable runs instead if the base or the fragments do not answer
     */
    public void complete(
            Underlay underlay,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        completeAtOnce(
                underlay,
                range,
                own,
                all -> {
                    if (all == null && !IntStream.range(0, own.count()).allMatch(own::isAbsent)) {
                        // The lost block may be one that the newest layer has overwritten.
                        completeInHalves(underlay, range, own, done, unavailable);
                    } else {
                        done.accept(all);
                    }
                },
                unavailable);
    }

    private void completeInHalves(
            Underlay underlay,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        int half = range.count() / 2;
        var head = new BlockRange(range.chunk(), range.first(), half);
        var tail = new BlockRange(range.chunk(), head.end(), range.count() - half);
        Consumer<@Nullable Blocks> onHead =
                first -> {
                    if (first == null) {
                        done.accept(null);
                        return;
                    }
                    Consumer<@Nullable Blocks> onTail =
                            second -> done.accept(BlockRepair.joined(first, second));
                    complete(underlay, tail, own.part(half, tail.count()), onTail, unavailable);
                };
        complete(underlay, head, own.part(0, half), onHead, unavailable);
    }

    private void completeAtOnce(
            Underlay underlay,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        List<LayerSpan> beneath = underlay.spans();
        ExternalBase base = underlay.base();
        if (!own.hasAbsent()) {
            done.accept(own);
        } else if (base != null) {
            complete(beneath, base, range, own, done, unavailable);
        } else if (beneath.isEmpty()) {
            done.accept(own.over(Blocks.zeros(own.count())));
        } else {
            frozenLayers.read(
                    beneath,
                    range,
                    below -> done.accept(below == null ? null : own.over(below)),
                    unavailable);
        }
    }

    /** A volume with a base has older layers only after a recovery. */
    private void complete(
            List<LayerSpan> beneath,
            ExternalBase base,
            BlockRange range,
            Blocks own,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        VolumeRecord volume = group.view().volumes().get(range.chunk().volume());
        if (!own.hasAbsent()) {
            done.accept(own);
            return;
        }
        if (beneath.isEmpty() || volume == null) {
            bases.complete(base, range, own, done, unavailable);
            return;
        }
        BiConsumer<BitSet, @Nullable Blocks> onRead =
                (frozen, below) -> {
                    if (below == null) {
                        done.accept(null);
                    } else {
                        Blocks known = own.over(withoutGaps(range, below, frozen));
                        complete(List.of(), base, range, known, done, unavailable);
                    }
                };
        Consumer<BitSet> read =
                frozen ->
                        frozenLayers.read(
                                beneath, range, below -> onRead.accept(frozen, below), unavailable);
        bases.own(volume, range.chunk().index(), range.chunk().layer() - 1, read);
    }

    /** Marks the zeros that no frozen layer has as absent, so that the base supplies them. */
    private static Blocks withoutGaps(BlockRange range, Blocks below, BitSet frozen) {
        int[] sums = below.checksums().clone();
        Arrays.setAll(
                sums,
                i -> frozen.get(range.first() + i) || !below.isZero(i) ? sums[i] : Blocks.ABSENT);
        return new Blocks(below.data(), sums);
    }

    /** Checks whether the range's own layer may contain any of its blocks. */
    public void mayStore(BlockRange range, Consumer<Boolean> done) {
        ChunkId chunk = range.chunk();
        LayerSpan own = new LayerSpan(chunk.volume(), chunk.layer(), chunk.layer());
        replica.device()
                .layers(
                        group.id(),
                        chunk.volume(),
                        chunk.index(),
                        group.shard(),
                        found -> done.accept(found.mayHave(own, range)));
    }

    /** Checks whether any older layer may contain blocks of the range. */
    public void mayBeInOlderLayers(BlockRange range, Consumer<Boolean> done) {
        VolumeId volume = range.chunk().volume();
        Underlay underlay = underlay(volume);
        mayBeInOlderLayers(
                new ArrayDeque<>(underlay.spans()),
                range,
                isFound -> done.accept(isFound || !isCurrent(volume, underlay)));
    }

    private void mayBeInOlderLayers(
            Deque<LayerSpan> left, BlockRange range, Consumer<Boolean> done) {
        LayerSpan span = left.poll();
        if (span == null) {
            done.accept(false);
            return;
        }
        maps.lookUp(
                StripeMaps.idOf(span.volume(), range.chunk().index()),
                found -> {
                    ChunkLayers layers =
                            rules.has(Rule.TRIM_SEES_STRIPES) ? found.all() : found.replicated();
                    if (found.isLost() || layers.mayHave(span, range)) {
                        done.accept(true);
                    } else {
                        mayBeInOlderLayers(left, range, done);
                    }
                });
    }
}
