package io.ashlar.replication.group.coding;

import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.GroupDamage.MapLoss;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.blocks.LayerGarbage;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.shared.CodingServices;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies one chunk, repairs what it can, and reports the remaining damage (docs/dev/protocol.md,
 * "Recorded damage"). It does not call back after the term has ended. Owned by the group's shard.
 *
 * <pre>
 *   repair ──unreadable blocks──▶ look for successors ──▶ salvage the readable blocks
 *     ▲                                   │ found                    │
 *     └───────────────────────────────────┴──────────────────────────┘   each at most once
 * </pre>
 */
final class ChunkCheck {
    /**
     * @param ranges the damage that is left
     * @param isConclusive false if a device did not answer, so that there may be more
     * @param conforms whether its stripes have the pool's code and layout, except for remnants
     */
    record Result(
            StripeCheck check,
            List<GroupDamage.Range> ranges,
            Optional<MapLoss> mapLoss,
            boolean isConclusive,
            boolean conforms,
            boolean hasRemnants) {}

    /**
     * The findings of earlier checks.
     *
     * @param lost the chunk's blocks that may be lost
     */
    record Former(BitSet lost, Optional<MapLoss> mapLoss) {}

    private static final StripeCheck NOTHING = new StripeCheck(0, 0, 0, List.of());

    private final CodingTerm term;
    private final Encoding encoding;
    private final ChunkId id;
    private final boolean inspectsReplicas;
    private final Former former;
    private final Consumer<Result> done;

    /** The next step, once the chunk is unlocked. */
    private Runnable next = () -> {};

    private StripeCheck total = NOTHING;
    private Optional<MapLoss> mapLoss = Optional.empty();
    private boolean hasReplacedMap;
    private boolean hasSearched;
    private boolean hasSalvaged;

    ChunkCheck(
            CodingTerm term,
            Encoding encoding,
            ChunkId id,
            boolean inspectsReplicas,
            Former former,
            Consumer<Result> done) {
        this.former = former;
        this.term = term;
        this.encoding = encoding;
        this.id = id;
        this.inspectsReplicas = inspectsReplicas;
        this.done = done;
    }

    /** One round, while the chunk is locked. */
    private record Round(
            ChunkIndex chunk, VolumeRecord volume, ChunkDamage damage, LongConsumer unlock) {}

    void start() {
        withChunk(this::inspect);
    }

    private void inspect(ChunkIndex chunk, LongConsumer unlock) {
        VolumeRecord volume = term.group.resident(id.volume());
        if (volume == null) {
            reportNext(
                    new Result(
                            total,
                            List.of(),
                            Optional.empty(),
                            true,
                            chunk.mapBlocks() == 0,
                            false));
            unlock.accept(0);
            return;
        }
        var round = new Round(chunk, volume, new ChunkDamage(), unlock);
        var replicas = new ReplicaInspection(term, chunk, volume.chunkBlocks());
        if (inspectsReplicas || chunk.isLost()) {
            replicas.run(() -> onInspected(round, replicas));
        } else {
            onInspected(round, replicas);
        }
    }

    private void onInspected(Round round, ReplicaInspection replicas) {
        round.damage.add(Kind.LOST, replicas.lost(), 0);
        if (round.chunk.isLost()) {
            replaceMap(round, replicas);
            return;
        }
        term.maps.presume(id, null);
        mapLoss = Optional.empty();
        var stripes = new StripeRepair(term, round.chunk, false);
        Runnable assess = () -> stripes.assess(round.damage, () -> onAssessed(round, stripes));
        stripes.verify(() -> stripes.repair(assess));
    }

    private void reportNext(Result result) {
        next = () -> done.accept(result);
    }

    private void withChunk(BiConsumer<ChunkIndex, LongConsumer> work) {
        term.withChunk(
                CodingServices.Work.REPAIR,
                id,
                (chunk, lock) -> work.accept(chunk, movedBytes -> lock.release(movedBytes, next)));
    }

    private void replaceMap(Round round, ReplicaInspection replicas) {
        MapLoss loss =
                former.mapLoss()
                        .orElse(
                                new MapLoss(
                                        id.volume(),
                                        id.index(),
                                        round.volume.layer(),
                                        !former.lost().isEmpty()));
        mapLoss = Optional.of(loss);
        var lostMap =
                new LostMap(
                        term,
                        round.chunk,
                        round.volume,
                        replicas.ofFirstLayer(),
                        loss.layer(),
                        loss.followsLoss() ? former.lost() : new BitSet());
        lostMap.replace((tombstones, isStored) -> onReplaced(round, lostMap, tombstones, isStored));
    }

    /**
     * @param tombstones a map that marks the lost blocks; null if they cannot be determined yet
     */
    private void onReplaced(
            Round round, LostMap lostMap, @Nullable StripeMap tombstones, boolean isStored) {
        if (isStored && !hasReplacedMap) {
            hasReplacedMap = true;
            next = this::start;
        } else if (tombstones != null) {
            // This map may be too large to store. Each new primary then computes it again.
            round.damage.add(Kind.LOST, tombstones.blocks(), 0);
            finishWith(
                    round.chunk.with(tombstones),
                    round.volume,
                    round.damage,
                    true,
                    lostMap.isFinal(),
                    true);
        } else {
            long blocks = round.volume.chunkBlocks();
            long first = id.index() * blocks;
            var whole =
                    new GroupDamage.Range(
                            Kind.UNAVAILABLE, id.volume(), first, first + blocks, blocks, true, 0);
            reportNext(new Result(total, List.of(whole), mapLoss, false, false, false));
        }
        round.unlock.accept(0);
    }

    private void onAssessed(Round round, StripeRepair stripes) {
        StripeCheck found = stripes.result();
        total =
                new StripeCheck(
                        total.bytes() + found.bytes(),
                        Math.max(total.damaged(), found.damaged()),
                        total.repaired() + found.repaired(),
                        List.of());
        finishWith(
                round.chunk,
                round.volume,
                round.damage,
                stripes.isConclusive(),
                stripes.isComplete() && stripes.hasCode(),
                stripes.hasRemnants());
        Runnable finish = next;
        Runnable salvage = () -> salvage(stripes.salvageable(), finish);
        boolean maySearch = !stripes.undecodable().isEmpty() && !hasSearched;
        next = maySearch ? () -> search(stripes.undecodable(), salvage) : salvage;
        round.unlock.accept(stripes.movedBytes());
    }

    /** Makes the report the next step. */
    private void finishWith(
            ChunkIndex chunk,
            VolumeRecord volume,
            ChunkDamage damage,
            boolean isConclusive,
            boolean conforms,
            boolean hasRemnants) {
        int blocks = volume.chunkBlocks();
        VolumeRecord present = Objects.requireNonNullElse(term.group.resident(id.volume()), volume);
        Function<Collection<List<LayerSpan>>, Map<Long, BitSet>> unseenBy =
                readers -> LayerGarbage.of(id.volume(), id.index(), blocks, chunk.all(), readers);
        // A recovered state may not list every reader.
        boolean hasGarbage =
                term.mayChange(id)
                        && damage.dropGarbage(
                                unseenBy.apply(term.group.readersOf(present).spans()));
        List<BlockRange> unreadable =
                damage.lost(id).stream()
                        .map(run -> new BlockRange(run.chunk(), run.first(), 1))
                        .toList();
        var result =
                new Result(
                        new StripeCheck(
                                total.bytes(), total.damaged(), total.repaired(), unreadable),
                        damage.ranges(
                                id,
                                blocks,
                                unseenBy.apply(List.of(present.layers().layers(present.id())))),
                        mapLoss,
                        isConclusive,
                        conforms,
                        hasRemnants);
        next =
                () -> {
                    if (hasGarbage) {
                        term.suspects.reclaim(id);
                    }
                    done.accept(result);
                };
    }

    private void search(Set<Fragment> undecodable, Runnable otherwise) {
        hasSearched = true;
        withChunk((chunk, unlock) ->
                new SuccessorSearch(
                                term,
                                chunk,
                                undecodable,
                                isRelinked -> {
                                    next = isRelinked ? this::start : otherwise;
                                    unlock.accept(0);
                                })
                        .start());
    }

    private void salvage(Set<Fragment> salvageable, Runnable otherwise) {
        if (salvageable.isEmpty() || hasSalvaged || !term.mayChange(id)) {
            otherwise.run();
        } else {
            hasSalvaged = true;
            encoding.code(CodingServices.Work.REPAIR, id, salvageable, _ -> start());
        }
    }
}
