package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.LocalCapacity;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.core.Peers;
import io.ashlar.control.views.CodingViews;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes capacity figures from one control state and the nodes' reports. */
record CapacityViews(ControlState state, Map<NodeId, LocalCapacity> answers) {

    /**
     * @param lost the node whose loss is to be simulated, if any
     */
    Schemas.Capacity all(@Nullable NodeId lost) {
        long capacity = sum(_ -> true, LocalCapacity::capacityBytes);
        long used = sum(_ -> true, LocalCapacity::usedBytes);
        return new Schemas.Capacity(
                capacity,
                used,
                state.pools().values().stream().mapToLong(p -> provisioned(p, _ -> true)).sum(),
                sum(_ -> true, LocalCapacity::availableBytes),
                state.pools().values().stream().map(this::pool).toList(),
                domains(),
                filling(),
                Peers.silent(state.nodes().values(), answers),
                lost == null ? null : loss(lost),
                classes());
    }

    private @Nullable List<Schemas.ClassCapacity> classes() {
        List<Schemas.ClassCapacity> classes =
                byClass(
                        answers.values().stream()
                                .map(LocalCapacity::deviceClasses)
                                .filter(Objects::nonNull)
                                .flatMap(List::stream));
        return classes.size() > 1 ? classes : null;
    }

    /** Sums the entries of each class. */
    static List<Schemas.ClassCapacity> byClass(Stream<Schemas.ClassCapacity> entries) {
        SortedMap<String, Schemas.ClassCapacity> sums = new TreeMap<>();
        entries.forEach(entry ->
                sums.merge(
                        entry.name(),
                        entry,
                        (a, b) ->
                                new Schemas.ClassCapacity(
                                        a.name(),
                                        a.devices() + b.devices(),
                                        a.capacityBytes() + b.capacityBytes(),
                                        a.usedBytes() + b.usedBytes(),
                                        a.leftBytes() + b.leftBytes())));
        return List.copyOf(sums.values());
    }

    private long sum(Predicate<NodeId> nodes, ToLongFunction<LocalCapacity> bytes) {
        return answers.entrySet().stream()
                .filter(answer -> nodes.test(answer.getKey()))
                .map(Map.Entry::getValue)
                .mapToLong(bytes)
                .sum();
    }

    /** Provisioned bytes, including all replicas. */
    private long provisioned(Pool pool, Predicate<VolumeRecord> volumes) {
        return pool.replicas()
                * state.volumes().values().stream()
                        .filter(v -> v.pool() == pool.id() && volumes.test(v))
                        .mapToLong(VolumeRecord::bytes)
                        .sum();
    }

    /** A pool's part of a node's used bytes, by its share of the blocks. */
    static double usedBytes(LocalCapacity node, Pool pool) {
        long all = node.blocks().values().stream().mapToLong(n -> n).sum();
        long ours = node.blocks().getOrDefault(pool.id(), 0L);
        return all == 0 ? 0 : (double) node.usedBytes() * ours / all;
    }

    private Schemas.PoolCapacity pool(Pool pool) {
        double used = answers.values().stream().mapToDouble(node -> usedBytes(node, pool)).sum();
        long blocks =
                answers.values().stream()
                        .mapToLong(node -> node.blocks().getOrDefault(pool.id(), 0L))
                        .sum();
        Schemas.EncodedSpace encoded =
                CodingViews.sum(pool, answers.values(), LocalCapacity::encoded);
        return new Schemas.PoolCapacity(
                pool.name(),
                pool.replicas(),
                Math.round(used),
                provisioned(pool, _ -> true),
                provisioned(pool, VolumeRecord::isInTrash),
                left(pool),
                Math.max(0, blocks * Sizes.BLOCK_BYTES - encoded.fragmentBytes()) / pool.replicas(),
                pool.coding().isActive() ? encoded : null);
    }

    /**
     * Writable bytes. Chunks are striped over all groups, so the node or device that fills first is
     * the limit.
     */
    private long left(Pool pool) {
        SortedMap<NodeId, Integer> groups = new TreeMap<>();
        Map<String, Integer> replicas = new TreeMap<>();
        for (PgConfig group : state.groupsOf(pool.id())) {
            group.targets().forEach(node -> groups.merge(node, 1, Integer::sum));
            for (Member member : group.members().values()) {
                replicas.merge(member.device().toString(), 1, Integer::sum);
            }
        }
        double least = Double.MAX_VALUE;
        for (Map.Entry<NodeId, Integer> share : groups.entrySet()) {
            LocalCapacity node = answers.get(share.getKey());
            if (node != null) {
                double free = availableBytes(node, pool);
                least = Math.min(least, free * pool.pgCount() / share.getValue());
                double perGroup =
                        bytesPerGroup(node, replicas, id -> isOfClass(share.getKey(), id, pool));
                least = Math.min(least, perGroup * pool.pgCount());
            }
        }
        return least == Double.MAX_VALUE ? 0 : (long) least;
    }

    /** On the devices that may get the pool's replicas. */
    private static long availableBytes(LocalCapacity node, Pool pool) {
        Optional<String> wanted = pool.layout().deviceClass().map(DeviceClass::text);
        List<Schemas.ClassCapacity> classes = node.deviceClasses();
        return wanted.isEmpty() || classes == null
                ? node.availableBytes()
                : classes.stream()
                        .filter(each -> each.name().equals(wanted.get()))
                        .mapToLong(Schemas.ClassCapacity::leftBytes)
                        .sum();
    }

    private boolean isOfClass(NodeId id, String device, Pool pool) {
        NodeRecord node = state.nodes().get(id);
        return node == null
                || pool.layout().acceptsClassOf(node, new DeviceId(UUID.fromString(device)));
    }

    /**
     * How much each of a pool's groups can grow until a device of the node is full. A full device
     * stops all of the node's groups.
     *
     * @param replicas of the pool, by device id
     */
    private static double bytesPerGroup(
            LocalCapacity node, Map<String, Integer> replicas, Predicate<String> isOfClass) {
        Map<String, Long> devices = node.deviceAvailableBytes();
        double least = Double.POSITIVE_INFINITY;
        for (var each : (devices == null ? Map.<String, Long>of() : devices).entrySet()) {
            String id = each.getKey();
            if ((each.getValue() == 0 && isOfClass.test(id)) || replicas.containsKey(id)) {
                least = Math.min(least, (double) each.getValue() / replicas.getOrDefault(id, 1));
            }
        }
        return least;
    }

    private List<Schemas.DomainCapacity> domains() {
        SortedMap<String, List<NodeId>> domains = new TreeMap<>();
        for (NodeRecord node : state.servers()) {
            domains.computeIfAbsent(node.failureDomain(), _ -> new ArrayList<>()).add(node.id());
        }
        Map<Integer, Long> promisedPerGroup = new TreeMap<>();
        state.pools()
                .forEach((id, p) ->
                        promisedPerGroup.put(
                                id, provisioned(p, _ -> true) / p.replicas() / p.pgCount()));
        List<Schemas.DomainCapacity> views = new ArrayList<>();
        domains.forEach((name, nodes) -> {
            long provisioned = 0;
            for (PgConfig group : state.placementGroups().values()) {
                long copies = group.targets().stream().filter(nodes::contains).count();
                provisioned += copies * promisedPerGroup.getOrDefault(group.id().pool(), 0L);
            }
            long capacity = sum(nodes::contains, LocalCapacity::capacityBytes);
            long used = sum(nodes::contains, LocalCapacity::usedBytes);
            views.add(
                    new Schemas.DomainCapacity(
                            name,
                            nodes.stream().map(NodeId::value).toList(),
                            capacity,
                            used,
                            provisioned,
                            sum(nodes::contains, LocalCapacity::availableBytes)));
        });
        return views;
    }

    /**
     * Forecasts by the node that fills first: it blocks writes, however much space the others have.
     */
    private Schemas.Filling filling() {
        long perDay = 0;
        Double days = null;
        Integer first = null;
        int samples = Integer.MAX_VALUE;
        long seconds = Long.MAX_VALUE;
        boolean isKnown = true;
        for (LocalCapacity node : answers.values()) {
            samples = Math.min(samples, node.samples());
            seconds = Math.min(seconds, node.seconds());
            Long rate = node.bytesPerDay();
            if (rate == null) {
                isKnown = false;
                continue;
            }
            perDay += rate;
            double left = (double) node.availableBytes() / Math.max(1, rate);
            if (rate > 0 && (days == null || left < days)) {
                days = left;
                first = node.node();
            }
        }
        return isKnown
                ? new Schemas.Filling(perDay, days, first, samples, seconds)
                : new Schemas.Filling(null, null, null, samples, seconds);
    }

    private Schemas.Loss loss(NodeId lost) {
        int unavailable = 0;
        int gone = 0;
        for (PgConfig group : state.placementGroups().values()) {
            Pool pool = state.pools().get(group.id().pool());
            if (pool != null && group.members().containsKey(lost)) {
                int left = group.members().size() - 1;
                gone += left == 0 ? 1 : 0;
                unavailable += left < pool.inSyncMin() ? 1 : 0;
            }
        }
        List<String> problems = new ArrayList<>();
        List<NodeRecord> remaining =
                state.servers().stream()
                        .filter(node -> !node.id().equals(lost) && takesCopies(node))
                        .toList();
        boolean isRemade = true;
        for (Pool pool : state.pools().values()) {
            List<PoolLayout> parts = pool.layout().parts();
            int share = parts.size() > 1 ? pool.replicas() / parts.size() : Integer.MAX_VALUE;
            int domains =
                    parts.stream()
                            .mapToInt(
                                    part -> Math.min(share, part.domainsAmong(remaining.stream())))
                            .sum();
            if (pool.replicas() > domains) {
                isRemade = false;
                problems.add(
                        "pool "
                                + pool.name()
                                + " needs "
                                + pool.replicas()
                                + " replicas, and "
                                + domains
                                + " failure domains would be left; add a node to have them"
                                + " rebuilt");
            }
            int width = pool.coding().code().map(ErasureCode::width).orElse(0);
            int fragmentDomains =
                    PoolLayout.ANY.domainsAmong(pool.layout().forFragments(remaining).stream());
            if (width > fragmentDomains) {
                isRemade = false;
                problems.add(
                        "the code of pool %s needs %s failure domains, and %s would be left; add a node to have its fragments rebuilt"
                                .formatted(pool.name(), width, fragmentDomains));
            }
        }
        long capacity = sum(node -> !node.equals(lost), LocalCapacity::capacityBytes);
        // If its replicas cannot be rebuilt, the other nodes' usage does not change.
        long used =
                isRemade
                        ? sum(_ -> true, LocalCapacity::usedBytes)
                        : sum(node -> !node.equals(lost), LocalCapacity::usedBytes);
        if (used > capacity) {
            problems.add(
                    "the other nodes do not have enough free space for all of its replicas; add"
                            + " devices or a node, or delete volumes");
        }
        return new Schemas.Loss(
                lost.value(), capacity, capacity - used, unavailable, gone, problems);
    }

    private static boolean takesCopies(NodeRecord node) {
        return node.adminState() == NodeRecord.AdminState.ACTIVE && !node.devices().isEmpty();
    }
}
