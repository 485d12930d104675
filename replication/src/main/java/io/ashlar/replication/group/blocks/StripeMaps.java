package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.FragmentPlacement;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A primary's access to its chunks' layers and stripe maps (docs/dev/protocol.md, "Encoded reads").
 * A lookup sees every map that was appended before it completes. Callbacks are not run after the
 * term has ended. Owned by the group's shard.
 */
public final class StripeMaps {
    private static final int CACHE_BYTES_MAX = 1 << 20;
    private static final int STAMPS = 512;

    /**
     * @param newest the volume's newest layer when the lookup began; the index is complete below it
     */
    private record Cached(ChunkIndex index, long newest) {}

    /** Is notified of every change of a map, when it is appended. */
    public interface Listener {
        void onReplaced(ChunkIndex former, StripeMap present);
    }

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate;
    private final BlockRepair repair;

    /** One range for each chunk whose frozen layers a background task is changing. */
    private final RangeLock chunkLocks = new RangeLock();

    /** Least recently used first. */
    private final LinkedHashMap<ChunkId, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    /** Substitutes for lost maps in reads, until they are replaced. */
    private final Map<ChunkId, StripeMap> presumed = new HashMap<>();

    private int[] stamps = {};
    private long cacheBytes;
    private long mapEntries;
    private Listener listener = (_, _) -> {};

    public StripeMaps(PrimaryTerm primary, GroupContext group, RangeLock gate, BlockRepair repair) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.gate = gate;
        this.repair = repair;
    }

    public static ChunkId idOf(VolumeId volume, long index) {
        return new ChunkId(volume, ChunkId.STRIPE_MAP_LAYER, index);
    }

    public void listen(Listener only) {
        listener = only;
    }

    /** Must be called for every entry that the primary appends. */
    public void onAppend(ChunkId chunk) {
        repair.suspects().onAppend(chunk);
        if (chunk.isStripeMap()) {
            mapEntries++;
        } else if (!group.coding().isActive() || chunk.layer() == newest(chunk.volume())) {
            return;
        }
        if (stamps.length == 0) {
            stamps = new int[STAMPS];
        }
        stamps[slot(chunk)]++;
    }

    /** How many entries of this term have changed a map. */
    long mapEntries() {
        return mapEntries;
    }

    /**
     * Whether nothing was appended to the chunk's map or its frozen layers since the lookup began.
     */
    boolean isCurrent(ChunkIndex index) {
        return index.stamp() == stamp(index.id());
    }

    private int stamp(ChunkId chunk) {
        return stamps.length == 0 ? 0 : stamps[slot(chunk)];
    }

    private static int slot(ChunkId chunk) {
        return (int) FragmentPlacement.mix(chunk.index() * 1_000_003 + chunk.volume().value())
                & (STAMPS - 1);
    }

    private long newest(VolumeId id) {
        VolumeRecord volume = group.view().volumes().get(id);
        return volume == null ? 0 : volume.layer();
    }

    // ---- lookups

    /** Looks all layers up on the device, whichever of them the id names. */
    public void lookUp(ChunkId chunk, Consumer<ChunkIndex> done) {
        ChunkId id = chunk.in(ChunkId.STRIPE_MAP_LAYER);
        int stamp = stamp(id);
        Consumer<ChunkIndex> validate =
                found -> {
                    if (isCurrent(found) || !environment.rules().has(Rule.STRIPES_UNCHANGED)) {
                        done.accept(found);
                    } else {
                        lookUp(id, done);
                    }
                };
        Consumer<ChunkLayers> read =
                layers -> {
                    if (!primary.isClosed()) {
                        readMap(id, layers, stamp, validate);
                    }
                };
        replica.whenQuiet(
                new BlockRange(id, 0, 1),
                () ->
                        replica.device()
                                .layers(group.id(), id.volume(), id.index(), group.shard(), read));
    }

    private void readMap(ChunkId id, ChunkLayers layers, int stamp, Consumer<ChunkIndex> done) {
        BitSet stored = layers.above().get(ChunkId.STRIPE_MAP_LAYER);
        if (stored == null) {
            done.accept(new ChunkIndex(id, layers, StripeMap.EMPTY, layers, 0, false, stamp));
            return;
        }
        var replicated =
                new ChunkLayers(
                        layers.hasFirst(), layers.above().headMap(ChunkId.STRIPE_MAP_LAYER, false));
        repair.readLocal(
                new BlockRange(id, 0, stored.length()),
                blocks -> {
                    Optional<StripeMap> read =
                            Optional.ofNullable(blocks)
                                    .flatMap(each -> StripeMapCodec.decode(each.data()));
                    StripeMap map = read.orElse(StripeMap.EMPTY);
                    done.accept(
                            new ChunkIndex(
                                    id,
                                    replicated,
                                    map,
                                    map.addedTo(replicated),
                                    stored.length(),
                                    read.isEmpty(),
                                    stamp));
                });
    }

    /** Like {@link #lookUp}, but only the frozen layers are valid. It may call back at once. */
    void lookUpFrozen(VolumeId volume, long index, Consumer<ChunkIndex> done) {
        long newest = newest(volume);
        Cached cached = cache.get(idOf(volume, index));
        if (cached != null && cached.newest == newest && isCurrent(cached.index)) {
            done.accept(cached.index);
            return;
        }
        lookUp(
                idOf(volume, index),
                found -> {
                    if (!found.isLost()) {
                        remember(new Cached(found, newest));
                    }
                    StripeMap standIn = found.isLost() ? presumed.get(found.id()) : null;
                    done.accept(standIn == null ? found : found.with(standIn));
                });
    }

    /** The tombstones that reads use instead of a lost map; null if there are none. */
    public @Nullable StripeMap presumed(ChunkId id) {
        return presumed.get(id);
    }

    /**
     * @param tombstones null once the chunk has a map again
     */
    public void presume(ChunkId id, @Nullable StripeMap tombstones) {
        presumed.compute(id, (_, _) -> tombstones);
    }

    private void remember(Cached entry) {
        Cached former = cache.put(entry.index.id(), entry);
        cacheBytes += entry.index.heapBytes() - (former == null ? 0 : former.index.heapBytes());
        while (cacheBytes > CACHE_BYTES_MAX && cache.size() > 1) {
            cacheBytes -= cache.pollFirstEntry().getValue().index.heapBytes();
        }
    }

    // ---- changes

    /**
     * Excludes other background tasks from a chunk's frozen layers and map, and looks it up.
     *
     * @param work also receives the action that unlocks the chunk
     */
    public void lock(ChunkId chunk, BiConsumer<ChunkIndex, Runnable> work) {
        var range = new BlockRange(chunk.in(ChunkId.STRIPE_MAP_LAYER), 0, 1);
        Runnable unlock = () -> chunkLocks.release(range);
        chunkLocks.acquire(range, () -> lookUp(chunk, found -> work.accept(found, unlock)));
    }

    /**
     * Replaces a locked chunk's map by one entry. Once that is committed, it deletes the fragments
     * that only the former map names.
     *
     * @param isWanted checked just before the entry is appended
     * @param done receives whether the entry was appended, and then is committed
     */
    public void replace(
            ChunkIndex former, StripeMap map, BooleanSupplier isWanted, Consumer<Boolean> done) {
        Blocks encoded = StripeMapCodec.encode(map);
        var range = new BlockRange(former.id(), 0, Math.max(encoded.count(), former.mapBlocks()));
        Blocks padded =
                new Blocks(
                        Payload.of(
                                Arrays.copyOf(
                                        encoded.data().toByteArray(),
                                        range.count() * Sizes.BLOCK_BYTES)),
                        Arrays.copyOf(
                                encoded.checksums(), range.count())); // The padding is ABSENT.
        List<Fragment> unused = new ArrayList<>(former.map().fragments());
        unused.removeAll(new HashSet<>(map.fragments()));
        gate.acquire(
                range,
                () -> {
                    boolean isAppended = primary.isServing() && isWanted.getAsBoolean();
                    if (isAppended) {
                        listener.onReplaced(former, map);
                        if (!environment.rules().has(Rule.DELETE_AFTER_COMMIT)) {
                            delete(former.id(), unused);
                        }
                        primary.appendContents(
                                range,
                                padded,
                                _ -> {
                                    delete(former.id(), unused);
                                    done.accept(true);
                                });
                    }
                    gate.release(range);
                    if (!isAppended && primary.isServing()) {
                        done.accept(false);
                    }
                });
    }

    /**
     * Deletes fragments that no map of the chunk names, now or ever. While a recovery is open they
     * stay, since it may be repeated from another replica.
     */
    public void delete(ChunkId chunk, List<Fragment> fragments) {
        if (group.view().recovery().isOpen()) {
            return;
        }
        fragments.forEach(fragment ->
                environment
                        .fragments()
                        .delete(
                                fragment.device(),
                                group.fragmentHome(),
                                List.of(chunk.in(fragment.number()))));
    }
}
