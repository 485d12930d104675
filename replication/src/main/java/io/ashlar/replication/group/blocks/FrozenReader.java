package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads frozen layers at a primary, from its replica and from fragments (docs/dev/protocol.md,
 * "Encoded reads"). Callbacks are not run after the term has ended. Owned by the group's shard.
 */
public final class FrozenReader {

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final BlockRepair repair;
    private final StripeMaps maps;

    public FrozenReader(
            PrimaryTerm primary, GroupContext group, BlockRepair repair, StripeMaps maps) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.repair = repair;
        this.maps = maps;
    }

    /**
     * Reads each block from the newest layer that has it, or zeros, and repairs corrupt replicas.
     *
     * @param done receives null if the blocks are lost
     * @param unavailable runs instead if too few fragments can be reached now
     */
    public void read(
            List<LayerSpan> layers,
            BlockRange range,
            Consumer<@Nullable Blocks> done,
            Runnable unavailable) {
        if (group.coding().isActive()) {
            new Read(layers, range, done, unavailable).lookUp();
            return;
        }
        long mapEntries = maps.mapEntries();
        readReplica(
                layers,
                range,
                blocks -> {
                    if (mapEntries == maps.mapEntries()) {
                        done.accept(blocks);
                    } else {
                        read(layers, range, done, unavailable);
                    }
                });
    }

    private void readReplica(
            List<LayerSpan> layers, BlockRange range, Consumer<@Nullable Blocks> done) {
        Consumer<Boolean> afterRepair =
                isRepaired -> {
                    if (isRepaired) {
                        readReplica(layers, range, done);
                    } else {
                        done.accept(null);
                    }
                };
        Consumer<ReadResult> onRead =
                result -> {
                    if (primary.isClosed()) {
                        return;
                    }
                    switch (result) {
                        case ReadResult.Ok(Blocks blocks) -> done.accept(blocks);
                        case ReadResult.Corrupt(ChunkId chunk, int block, _) ->
                                repair.repair(new BlockRange(chunk, block, 1), afterRepair);
                        case ReadResult.Failed(String reason) -> group.leave(reason);
                    }
                };
        replica.device().readLayers(group.id(), layers, range, group.shard(), onRead);
    }

    /** One attempt at a read in a pool that may have stripes. */
    private final class Read {
        private final List<LayerSpan> layers;
        private final BlockRange range;
        private final Consumer<@Nullable Blocks> done;
        private final Runnable unavailable;
        private final Map<VolumeId, ChunkIndex> indexes = new TreeMap<>();

        /** The data that has arrived, by its first block. */
        private final TreeMap<Integer, Blocks> parts = new TreeMap<>();

        private int outstanding;
        private boolean usesReplica;
        private boolean isLost;
        private boolean isUnavailable;

        Read(
                List<LayerSpan> layers,
                BlockRange range,
                Consumer<@Nullable Blocks> done,
                Runnable unavailable) {
            this.layers = layers;
            this.range = range;
            this.done = done;
            this.unavailable = unavailable;
        }

        void lookUp() {
            for (LayerSpan span : layers) {
                if (!indexes.containsKey(span.volume())) {
                    maps.lookUpFrozen(
                            span.volume(),
                            range.chunk().index(),
                            found -> {
                                indexes.put(span.volume(), found);
                                lookUp();
                            });
                    return;
                }
            }
            List<ChunkId> lost =
                    indexes.values().stream()
                            .filter(ChunkIndex::isLost)
                            .map(ChunkIndex::id)
                            .toList();
            if (lost.isEmpty()) {
                fetch();
            } else if (lost.stream().anyMatch(this::awaitsCheck)) {
                unavailable.run();
            } else {
                done.accept(null);
            }
        }

        /** Asks for a check. The first one may find that the blocks are readable. */
        private boolean awaitsCheck(ChunkId id) {
            repair.suspects().add(id);
            return !repair.suspects().isKnown(id);
        }

        private ChunkIndex indexOf(VolumeId volume) {
            return Objects.requireNonNull(indexes.get(volume));
        }

        private void fetch() {
            outstanding++;
            BitSet replicated = new BitSet();
            replicated.set(range.first(), range.end());
            for (BlockRange run :
                    ChunkLayers.find(
                            layers,
                            range,
                            span ->
                                    indexOf(span.volume())
                                            .all()
                                            .above()
                                            .subMap(span.first(), true, span.last(), true))) {
                ChunkIndex index = indexOf(run.chunk().volume());
                for (StripeMap.Piece piece : index.map().find(run)) {
                    replicated.clear(piece.extent().first(), piece.extent().end());
                    if (piece.stripe().isTombstone()) {
                        repair.suspects().add(index.id());
                        isLost = true;
                        continue;
                    }
                    outstanding++;
                    FragmentRead.forHost(
                            group,
                            environment,
                            index.id(),
                            piece,
                            result -> onFragment(index, piece, result));
                }
            }
            for (BlockRange run : BlockRange.runs(range.chunk(), replicated, range.count())) {
                usesReplica = true;
                outstanding++;
                readReplica(
                        layers,
                        run,
                        blocks -> {
                            isLost |= blocks == null;
                            onPart(run.first(), blocks);
                        });
            }
            onPart(0, null);
        }

        private void onFragment(
                ChunkIndex index, StripeMap.Piece piece, FragmentRead.Result result) {
            if ((!result.damaged().isEmpty() || result.isLost()) && maps.isCurrent(index)) {
                repair.suspects().add(index.id());
            }
            if (result.blocks() == null) {
                // Without the lease, a later primary may have rewritten the stripe. If the map is
                // stale, an earlier one may have.
                boolean isChecking = group.mayHaveStaleMaps() && awaitsCheck(index.id());
                boolean isFinal = result.isLost() && primary.hasLease() && !isChecking;
                isLost |= isFinal;
                isUnavailable |= !isFinal;
            }
            onPart(piece.extent().first(), result.blocks());
        }

        private void onPart(int first, @Nullable Blocks blocks) {
            if (blocks != null) {
                parts.put(first, blocks);
            }
            if (--outstanding > 0 || primary.isClosed()) {
                return;
            }
            // Blocks from fragments are verified, and stay valid even if their stripe changes.
            boolean needsCheck =
                    isLost
                            || isUnavailable
                            || (usesReplica && environment.rules().has(Rule.STRIPES_UNCHANGED));
            if (needsCheck && !indexes.values().stream().allMatch(maps::isCurrent)) {
                read(layers, range, done, unavailable);
            } else if (isLost) {
                done.accept(null);
            } else if (isUnavailable) {
                unavailable.run();
            } else {
                done.accept(Blocks.joined(List.copyOf(parts.values())));
            }
        }
    }
}
