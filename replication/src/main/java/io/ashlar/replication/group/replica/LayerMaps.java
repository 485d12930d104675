package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.replication.PgRules;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches which layer supplies each block of recently read chunks, so that a read of a frozen layer
 * takes one call to the device, like any other (docs/dev/protocol.md, "Layer maps"). Owned by the
 * group's shard.
 */
public final class LayerMaps {
    /** The heap that one group may use; a map of a merged chunk covers 4 MiB with 400 bytes. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int MAP_BYTES = 400;
    private static final int RUN_BYTES = 16;
    private static final int STAMP_BITS = 8;
    private static final int CANDIDATE_BITS = 11;
    private static final int VOLUMES_MAX = 4_096;

    /** Where a read finds all of its blocks. */
    public final class Route {
        private final ChunkMap map;
        private final BlockRange range;
        private final BlockRange source;

        private Route(ChunkMap map, BlockRange range, BlockRange source) {
            this.map = map;
            this.range = range;
            this.source = source;
        }

        /** The range to read from the device. */
        public BlockRange source() {
            return source;
        }

        /** Whether no write has changed the map since the route was found. */
        public boolean isCurrent() {
            return isValid(map) && !map.mayBeOwn(range);
        }

        /** Returns the blocks that were read; null if the read must go through all layers. */
        public @Nullable Blocks blocks(ReadResult result) {
            if (!(result instanceof ReadResult.Ok(Blocks blocks))) {
                return null;
            }
            if (source.chunk().equals(range.chunk())) {
                return Blocks.zeros(range.count()); // no layer has them
            }
            return blocks.hasAbsent() ? null : blocks;
        }
    }

    /** The map of one chunk, as the volume reads it at one newest layer. */
    private static final class ChunkMap {
        final long index;
        final List<LayerSpan> beneath;
        final long stamp;

        /** The blocks that the newest layer may have. */
        final BitSet own = new BitSet(0);

        /** The first block of each run; empty while the map is loading. */
        int[] starts = {};

        /** The volume whose layer supplies each run; null for zeros. */
        @Nullable VolumeId[] volumes = {};

        long[] layers = {};

        boolean isForgotten;

        /** Whether some of the layers may be encoded, which only the primary can read. */
        boolean hasStripes;

        ChunkMap(long index, List<LayerSpan> beneath, long stamp) {
            this.index = index;
            this.beneath = beneath;
            this.stamp = stamp;
        }

        boolean mayBeOwn(BlockRange range) {
            int next = own.nextSetBit(range.first());
            return next >= 0 && next < range.end();
        }

        int bytes() {
            return MAP_BYTES + RUN_BYTES * starts.length;
        }
    }

    private final PgId pg;
    private final ChunkDevice device;
    private final Shard shard;
    private final Supplier<List<BlockRange>> writesInFlight;

    /** By the chunk in the newest layer, least recently used first. */
    private final LinkedHashMap<ChunkId, ChunkMap> maps = new LinkedHashMap<>(16, 0.75f, true);

    /** For each volume, the newest layer that some map depends on. */
    private final Map<VolumeId, Long> frozen = new HashMap<>();

    /** Rises for a hash of the chunk's index with each write to a layer in {@link #frozen}. */
    private long[] stamps = {};

    /** Hashes of chunks that have missed once. A chunk that is read only once gets no map. */
    private int[] candidates = {};

    private long bytes;

    LayerMaps(PgId pg, ChunkDevice device, Shard shard, Supplier<List<BlockRange>> writesInFlight) {
        this.pg = pg;
        this.device = device;
        this.shard = shard;
        this.writesInFlight = writesInFlight;
    }

    /**
     * Returns null unless a map shows that the newest layer has none of the blocks, and that one
     * layer below it, or none, supplies all of them.
     *
     * @param range in the volume's newest layer
     */
    public @Nullable Route route(BlockRange range, List<LayerSpan> beneath, PgRules rules) {
        ChunkMap map = beneath.isEmpty() ? null : current(range.chunk(), beneath);
        if (map == null || map.starts.length == 0 || map.mayBeOwn(range)) {
            return null;
        }
        if (map.hasStripes && rules.has(PgRules.Rule.LAYER_MAP_SEES_STRIPES)) {
            return null;
        }
        int found = Arrays.binarySearch(map.starts, range.first());
        int run = found >= 0 ? found : -found - 2;
        if (run + 1 < map.starts.length && map.starts[run + 1] < range.end()) {
            return null;
        }
        VolumeId volume = map.volumes[run];
        if (volume == null) {
            return new Route(map, range, range);
        }
        ChunkId holder = new ChunkId(volume, map.layers[run], map.index);
        return new Route(map, range, new BlockRange(holder, range.first(), range.count()));
    }

    /** Reports a read that needed the layers below. The second one loads the chunk's map. */
    public void onMiss(ChunkId chunk, List<LayerSpan> beneath) {
        if (beneath.isEmpty() || current(chunk, beneath) != null || !hasMissedBefore(chunk)) {
            return;
        }
        if (frozen.size() > VOLUMES_MAX) {
            clear();
        }
        long frozenBefore = frozen.getOrDefault(chunk.volume(), 0L);
        beneath.forEach(span -> frozen.merge(span.volume(), span.last(), Math::max));
        if (frozen.getOrDefault(chunk.volume(), 0L) > frozenBefore) {
            forgetLayersBelow(chunk);
        }
        ChunkMap map = new ChunkMap(chunk.index(), beneath, stamps[stampOf(chunk.index())]);
        forget(maps.put(chunk, map));
        bytes += map.bytes();
        // The device may show these writes or not.
        writesInFlight.get().forEach(this::onWrite);
        Deque<VolumeId> volumes = new ArrayDeque<>(List.of(chunk.volume()));
        for (LayerSpan span : beneath) {
            if (!volumes.contains(span.volume())) {
                volumes.add(span.volume());
            }
        }
        load(chunk, map, volumes, new HashMap<>());
    }

    /** Must be called before a write is submitted to the device. */
    void onWrite(BlockRange range) {
        if (frozen.isEmpty()) {
            return;
        }
        ChunkId chunk = range.chunk();
        ChunkMap map = maps.get(chunk);
        if (map != null) {
            map.own.set(range.first(), range.end());
        }
        if (chunk.isStripeMap() || chunk.layer() <= frozen.getOrDefault(chunk.volume(), 0L)) {
            stamps[stampOf(chunk.index())]++;
        }
    }

    /** Invalidates all maps and routes. */
    void clear() {
        maps.clear();
        frozen.clear();
        bytes = 0;
        Arrays.setAll(stamps, i -> stamps[i] + 1);
    }

    private @Nullable ChunkMap current(ChunkId chunk, List<LayerSpan> beneath) {
        ChunkMap map = maps.get(chunk);
        return map != null && isValid(map) && map.beneath.equals(beneath) ? map : null;
    }

    private boolean isValid(ChunkMap map) {
        return map.stamp == stamps[stampOf(map.index)] && !map.isForgotten;
    }

    private boolean hasMissedBefore(ChunkId chunk) {
        if (candidates.length == 0) {
            candidates = new int[1 << CANDIDATE_BITS];
            stamps = new long[1 << STAMP_BITS];
        }
        long key = chunk.index() * 1_000_003 + chunk.volume().value();
        int slot = hash(key, CANDIDATE_BITS);
        int tag = hash(key, Integer.SIZE - 1) | 1;
        boolean hasMissed = candidates[slot] == tag;
        candidates[slot] = tag;
        return hasMissed;
    }

    private void load(
            ChunkId chunk, ChunkMap map, Deque<VolumeId> left, Map<VolumeId, ChunkLayers> found) {
        VolumeId volume = left.poll();
        if (!isValid(map)) {
            return;
        }
        if (volume == null) {
            complete(chunk, map, found);
            return;
        }
        device.layers(
                pg,
                volume,
                chunk.index(),
                shard,
                layers -> {
                    found.put(volume, layers);
                    load(chunk, map, left, found);
                });
    }

    private void complete(ChunkId chunk, ChunkMap map, Map<VolumeId, ChunkLayers> found) {
        ChunkLayers own = Objects.requireNonNull(found.get(chunk.volume()));
        map.own.or(own.above().getOrDefault(chunk.layer(), new BitSet()));
        map.hasStripes =
                found.values().stream()
                        .anyMatch(each -> each.above().containsKey(ChunkId.STRIPE_MAP_LAYER));
        int blocks = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES;
        List<BlockRange> runs =
                ChunkLayers.find(
                        map.beneath,
                        new BlockRange(chunk, 0, blocks),
                        span ->
                                Objects.requireNonNull(found.get(span.volume()))
                                        .above()
                                        .subMap(span.first(), true, span.last(), true));
        int[] starts = new int[2 * runs.size() + 1];
        @Nullable VolumeId[] volumes = new VolumeId[starts.length];
        long[] layers = new long[starts.length];
        int count = 0;
        int end = 0;
        for (BlockRange run : runs) {
            if (run.first() > end) {
                starts[count++] = end;
            }
            volumes[count] = run.chunk().volume();
            layers[count] = run.chunk().layer();
            starts[count++] = run.first();
            end = run.end();
        }
        if (end < blocks) {
            starts[count++] = end;
        }
        map.starts = Arrays.copyOf(starts, count);
        map.volumes = Arrays.copyOf(volumes, count);
        map.layers = Arrays.copyOf(layers, count);
        bytes += map.bytes() - MAP_BYTES;
        while (bytes > BYTES_MAX) {
            forget(maps.pollFirstEntry().getValue());
        }
    }

    /** After a snapshot, hosts no longer read through the maps of the former newest layer. */
    private void forgetLayersBelow(ChunkId newest) {
        for (ChunkId chunk : List.copyOf(maps.keySet())) {
            if (chunk.volume().equals(newest.volume()) && chunk.layer() < newest.layer()) {
                forget(maps.remove(chunk));
            }
        }
    }

    /** A map that has left the cache learns of no more writes. */
    private void forget(@Nullable ChunkMap map) {
        if (map != null) {
            map.isForgotten = true;
            bytes -= map.bytes();
        }
    }

    private static int stampOf(long index) {
        return hash(index, STAMP_BITS);
    }

    private static int hash(long key, int bits) {
        return (int) ((key * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - bits));
    }
}
