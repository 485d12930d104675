package io.ashlar.simulation;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.fragments.Seals;
import io.ashlar.replication.group.blocks.LayerGarbage;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The invariants E1, E2 and E4 of docs/dev/protocol.md, and reads through stripes for the other
 * checks.
 */
final class StripeInvariants {
    private record Stored(DeviceId device, ChunkId id) {}

    private final SimulatedCluster cluster;

    /**
     * Every fragment that was ever written, so that a lost disk does not hide what a replica names.
     */
    private final Map<Stored, Blocks> written = new HashMap<>();

    private final Set<Stored> named = new HashSet<>();
    private final Map<Integer, Set<DeviceId>> holders = new HashMap<>();

    /** What disks had stored before they were restored, and their memberships at that time. */
    private final Map<DeviceId, Set<Stored>> putBack = new HashMap<>();

    private final Set<Member> stale = new HashSet<>();

    StripeInvariants(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Its replicas are stale until they have caught up, and it may have lost fragments. */
    void onPutBack(SimDisk disk) {
        putBack.put(
                disk.id(),
                written.keySet().stream()
                        .filter(stored -> stored.device.equals(disk.id()))
                        .collect(Collectors.toSet()));
        cluster.newest().placementGroups().values().stream()
                .map(config -> config.members().get(disk.node()))
                .filter(Objects::nonNull)
                .forEach(stale::add);
    }

    /** Called before a disk applies an op. */
    void onOp(SimDisk disk, StoreOp op) {
        if (op instanceof StoreOp.Copy copy && Fragment.isHome(copy.pg())) {
            if (copy.range().first() > 0 || copy.range().chunk().equals(Seals.CHUNK)) {
                return;
            }
            Blocks former = written.put(new Stored(disk.id(), copy.range().chunk()), copy.blocks());
            if (former != null && !Arrays.equals(former.checksums(), copy.blocks().checksums())) {
                throw new Violation("E2", disk.node() + " changes fragment " + copy.range());
            }
        } else if (op instanceof StoreOp.Erase erase && Fragment.isHome(erase.pg())) {
            checkUnnamed(disk, erase);
        } else if (op instanceof StoreOp.Append append
                && append.entry().range().chunk().isStripeMap()
                && append.entry().kind() == LogEntry.Kind.WRITE) {
            PgConfig config = cluster.newest().placementGroups().get(append.pg());
            if (config != null
                    && config.primary().equals(disk.node())
                    && append.entry().epoch() >= config.primaryEpoch()) {
                StripeMapCodec.decode(append.blocks().data())
                        .ifPresent(
                                map -> checkNew(config.id(), append.entry().range().chunk(), map));
            }
        }
    }

    /** E1 and E4, when a primary's map first names a fragment. */
    private void checkNew(PgId pg, ChunkId chunk, StripeMap map) {
        Pool pool = Objects.requireNonNull(cluster.newest().pools().get(pg.pool()));
        for (Stripe stripe : map.stripes()) {
            List<NodeId> nodes = new ArrayList<>();
            for (Fragment fragment : new StripeMap(List.of(stripe)).fragments()) {
                SimDisk disk = cluster.disk(fragment.device());
                ChunkId id = chunk.in(fragment.number());
                boolean isNew = named.add(new Stored(fragment.device(), id));
                if (disk != null && !disk.hasFailed()) {
                    nodes.add(disk.node());
                    if (isNew
                            && !putBack.getOrDefault(disk.id(), Set.of())
                                    .contains(new Stored(disk.id(), id))
                            && !disk.isDurable(Fragment.home(pg, pool.striping()), id)) {
                        throw new Violation(
                                "E1",
                                pg + " names " + id + ", which is not durable on " + disk.node());
                    }
                }
                if (isNew && !pool.coding().holders().containsKey(fragment.device())) {
                    throw new Violation(
                            "E4",
                            pg
                                    + " puts "
                                    + id
                                    + " on a device that is no holder: "
                                    + pool.coding());
                }
            }
            if (new HashSet<>(nodes).size() < nodes.size()) {
                throw new Violation(
                        "E1",
                        "a stripe of "
                                + chunk
                                + " has two fragments in one failure domain: "
                                + nodes);
            }
        }
    }

    /** E2. */
    private void checkUnnamed(SimDisk disk, StoreOp.Erase erase) {
        Pool pool = cluster.newest().pools().get(erase.pg().pool());
        PgConfig config =
                pool == null
                        ? null
                        : cluster.newest()
                                .placementGroups()
                                .get(Fragment.groupOf(erase.pg(), erase.chunk(), pool.striping()));
        if (config == null) {
            return;
        }
        for (SimDisk member : disksOf(config)) {
            if (mapOf(member, config.id(), erase.chunk(), true).fragments().stream()
                    .anyMatch(each -> each.number() == erase.chunk().layer())) {
                throw new Violation(
                        "E2",
                        disk.node()
                                + " deletes "
                                + erase.chunk()
                                + ", which the map on "
                                + member.node()
                                + " names");
            }
        }
    }

    /** E4, when a pool has lost holders: no member's map of a volume in the pool names them. */
    void onState(ControlState state) {
        for (Pool pool : state.pools().values()) {
            Set<DeviceId> now = pool.coding().holders().keySet();
            Set<DeviceId> former = holders.put(pool.id(), now);
            if (former != null && !now.containsAll(former)) {
                state.groupsOf(pool.id()).forEach(config -> checkHolders(state, config, now));
            }
        }
    }

    private void checkHolders(ControlState state, PgConfig config, Set<DeviceId> devices) {
        Predicate<Fragment> isHeld = each -> each.isMissing() || devices.contains(each.device());
        for (SimDisk member : disksOf(config)) {
            for (var map : mapsOf(member, config.id()).entrySet()) {
                ChunkId chunk = map.getKey();
                VolumeRecord volume = state.volumes().get(chunk.volume());
                if (volume == null || volume.pool() != config.id().pool()) {
                    continue;
                }
                for (Stripe stripe : map.getValue().stripes()) {
                    if (!stripe.fragments().stream().allMatch(isHeld)
                            && !isRemnant(state, config, chunk, stripe)) {
                        throw new Violation(
                                "E4",
                                chunk
                                        + " on "
                                        + member.node()
                                        + " has a fragment on a device that is no holder any more");
                    }
                }
            }
        }
    }

    /** Whether the disks that are left can supply none of a stripe's live blocks. */
    private boolean isRemnant(ControlState state, PgConfig config, ChunkId chunk, Stripe stripe) {
        PgId home =
                Fragment.home(
                        config.id(),
                        Objects.requireNonNull(state.pools().get(config.id().pool())).striping());
        BiPredicate<Integer, Integer> isIntact =
                (index, row) -> {
                    Fragment fragment = stripe.fragments().get(index);
                    SimDisk disk = cluster.disk(fragment.device());
                    ChunkId id = chunk.in(fragment.number());
                    return disk != null
                            && !disk.hasFailed()
                            && state.nodes().containsKey(disk.node())
                            && disk.isDurable(home, id)
                            && !disk.damaged(home).getOrDefault(id, Set.of()).contains(row);
                };
        int rows = stripe.fragmentBlocks();
        return stripe.blocksAt(position ->
                        isIntact.test(position / rows, position % rows)
                                || IntStream.range(0, stripe.code().width())
                                                .filter(index ->
                                                        isIntact.test(index, position % rows))
                                                .count()
                                        >= stripe.code().data())
                .isEmpty();
    }

    private List<SimDisk> disksOf(PgConfig config) {
        return config.members().values().stream()
                .filter(member -> !stale.contains(member))
                .map(Member::device)
                .map(cluster::disk)
                .filter(disk -> disk != null && !disk.hasFailed())
                .toList();
    }

    static Map<ChunkId, StripeMap> mapsOf(SimDisk disk, PgId pg) {
        Map<ChunkId, StripeMap> maps = new TreeMap<>();
        disk.chunks(pg).stream()
                .filter(ChunkId::isStripeMap)
                .forEach(id -> maps.put(id, mapOf(disk, pg, id, false)));
        return maps;
    }

    static StripeMap mapOf(SimDisk disk, PgId pg, ChunkId chunk, boolean isDurable) {
        int blocks =
                disk.layers(pg, chunk, isDurable)
                        .above()
                        .getOrDefault(ChunkId.STRIPE_MAP_LAYER, new BitSet())
                        .length();
        if (blocks == 0) {
            return StripeMap.EMPTY;
        }
        List<LayerSpan> layer =
                List.of(
                        new LayerSpan(
                                chunk.volume(),
                                ChunkId.STRIPE_MAP_LAYER,
                                ChunkId.STRIPE_MAP_LAYER));
        var range = new BlockRange(chunk, 0, blocks);
        return StripeMapCodec.decode(
                        (isDurable ? disk.onDisk(pg, layer, range) : disk.inCache(pg, layer, range))
                                .data())
                .orElse(StripeMap.EMPTY);
    }

    /** What a replica shows through these layers, with the encoded blocks that its maps name. */
    Payload read(
            SimDisk disk, PgId pg, List<LayerSpan> layers, BlockRange range, boolean isDurable) {
        Payload replicated =
                (isDurable ? disk.onDisk(pg, layers, range) : disk.inCache(pg, layers, range))
                        .data();
        if (written.isEmpty()) {
            return replicated;
        }
        byte[] bytes = replicated.toByteArray();
        long index = range.chunk().index();
        for (BlockRange run :
                ChunkLayers.find(
                        layers,
                        range,
                        span -> {
                            var chunk = new ChunkId(span.volume(), ChunkId.FIRST_LAYER, index);
                            return mapOf(disk, pg, chunk, isDurable)
                                    .addedTo(disk.layers(pg, chunk, isDurable))
                                    .above()
                                    .subMap(span.first(), true, span.last(), true);
                        })) {
            for (StripeMap.Piece piece : mapOf(disk, pg, run.chunk(), isDurable).find(run)) {
                Fragment fragment = piece.stripe().fragments().get(piece.fragment());
                Blocks blocks =
                        written.get(
                                new Stored(fragment.device(), run.chunk().in(fragment.number())));
                if (blocks == null) {
                    throw new Violation(
                            "E1",
                            disk.node()
                                    + " names a fragment of "
                                    + run
                                    + " that was never written");
                }
                blocks.data()
                        .copyTo(
                                piece.offset() * Sizes.BLOCK_BYTES,
                                bytes,
                                (piece.extent().first() - range.first()) * Sizes.BLOCK_BYTES,
                                piece.extent().count() * Sizes.BLOCK_BYTES);
            }
        }
        return Payload.of(bytes);
    }

    /** Whether every group has adapted to a layout that has exactly the working disks. */
    boolean isSettled() {
        ControlState state = cluster.newest();
        return state.pools().values().stream()
                .filter(pool -> pool.coding().isActive())
                .allMatch(pool -> {
                    List<NodeRecord> nodes = pool.layout().forFragments(state.nodes().values());
                    return pool.coding().left().isEmpty()
                            && pool.coding().layout().equals(FragmentLayout.of(nodes, _ -> false));
                });
    }

    /** After a deep scrub: no named fragment is corrupt. */
    void checkScrubbed() {
        forEachMap((pg, chunk, map) -> {
            PgId home =
                    Fragment.home(
                            pg,
                            Objects.requireNonNull(cluster.newest().pools().get(pg.pool()))
                                    .striping());
            for (Fragment fragment : map.fragments()) {
                SimDisk disk = cluster.disk(fragment.device());
                if (cluster.newest().volumes().containsKey(chunk.volume())
                        && disk != null
                        && !disk.hasFailed()
                        && disk.damaged(home).containsKey(chunk.in(fragment.number()))) {
                    throw new Violation(
                            "scrub",
                            "a fragment of "
                                    + chunk
                                    + " on "
                                    + disk.node()
                                    + " was scrubbed, and not repaired");
                }
            }
        });
    }

    /**
     * A fragment that no map names, or a stripe with blocks that no reader sees; empty if there is
     * none.
     */
    String unreclaimed() {
        Set<Stored> needed = new HashSet<>();
        List<String> found = new ArrayList<>();
        ControlState state = cluster.newest();
        forEachMap((pg, chunk, map) -> {
            map.fragments()
                    .forEach(fragment ->
                            needed.add(new Stored(fragment.device(), chunk.in(fragment.number()))));
            SimDisk disk =
                    disksOf(Objects.requireNonNull(state.placementGroups().get(pg))).getFirst();
            var garbage =
                    LayerGarbage.of(
                            chunk.volume(),
                            chunk.index(),
                            Founding.CHUNK_BYTES / Sizes.BLOCK_BYTES,
                            map.addedTo(disk.layers(pg, chunk, false)),
                            state.readersOf(chunk.volume()));
            if (!map.without(garbage).equals(map)
                    || map.stripes().stream().anyMatch(Stripe::isSparse)) {
                found.add(chunk + " has garbage: " + map);
            }
        });
        for (SimNode node : cluster.simNodes()) {
            for (SimDisk disk : node.disks()) {
                disk.groups().stream()
                        .filter(home -> Fragment.isHome(home) && !disk.hasFailed())
                        .flatMap(home -> disk.chunks(home).stream())
                        .filter(id -> !needed.contains(new Stored(disk.id(), id)))
                        .forEach(id -> found.add(node.id() + " has fragment " + id));
            }
        }
        return found.isEmpty() ? "" : found.getFirst();
    }

    private interface MapVisitor {
        void visit(PgId pg, ChunkId chunk, StripeMap map);
    }

    private void forEachMap(MapVisitor visitor) {
        for (PgConfig config : cluster.newest().placementGroups().values()) {
            disksOf(config).stream()
                    .limit(1)
                    .forEach(disk ->
                            mapsOf(disk, config.id())
                                    .forEach((chunk, map) ->
                                            visitor.visit(config.id(), chunk, map)));
        }
    }
}
