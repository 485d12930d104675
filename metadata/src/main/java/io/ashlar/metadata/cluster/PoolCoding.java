package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A pool's erasure coding (docs/dev/protocol.md, "Fragment layouts"). Each change is a revision, to
 * which every group's primary adapts its stripes.
 *
 * @param code empty while the pool is being decoded
 * @param coldSeconds how long data must be unchanged before it is encoded
 * @param holders every device that a stripe map may name, with the node that it was last in
 * @param parityMin the fewest parity fragments that any stripe may have
 * @param isBalancing whether this revision also moves fragments for balance
 * @param revision the log index of the last change
 * @param left the groups that have not adapted to this revision
 */
@RecordBuilder
public record PoolCoding(
        Optional<ErasureCode> code,
        long coldSeconds,
        FragmentLayout layout,
        SortedMap<DeviceId, NodeId> holders,
        int parityMin,
        boolean isBalancing,
        long revision,
        GroupSet left)
        implements PoolCodingBuilder.With {
    public static final long COLD_SECONDS_DEFAULT = 3600;
    public static final long COLD_SECONDS_MAX = 365 * 86_400;

    /** Below this free space on any device, data counts as cold sooner. */
    public static final int LOW_SPACE_PERCENT = 15;

    private static final int LOW_SPACE_SPEEDUP = 8;

    /** A pool that has no stripes. */
    public static final PoolCoding NONE =
            new PoolCoding(
                    Optional.empty(),
                    COLD_SECONDS_DEFAULT,
                    FragmentLayout.EMPTY,
                    Collections.emptySortedMap(),
                    Integer.MAX_VALUE,
                    false,
                    0,
                    GroupSet.EMPTY);

    public PoolCoding {
        holders = Collections.unmodifiableSortedMap(new TreeMap<>(holders));
    }

    /** Whether the pool may have stripes. */
    public boolean isActive() {
        return revision != 0;
    }

    public long coldNanos(int freePercent) {
        return TimeUnit.SECONDS.toNanos(coldSeconds)
                / (freePercent < LOW_SPACE_PERCENT ? LOW_SPACE_SPEEDUP : 1);
    }

    public boolean holdsOn(NodeId node) {
        return holders.containsValue(node);
    }

    /** Whether the layout has enough failure domains for a new stripe. */
    public boolean canEncode() {
        return code.isPresent() && layout.openDomains() >= code.get().width();
    }

    /** Returns a copy with a rebalance pending. */
    public PoolCoding unbalanced() {
        return withIsBalancing(false);
    }

    /** A new revision, which all of these groups have yet to adapt to. */
    public PoolCoding revised(
            Optional<ErasureCode> newCode,
            FragmentLayout newLayout,
            boolean balances,
            long index,
            Collection<PgConfig> groups) {
        TreeMap<DeviceId, NodeId> all = new TreeMap<>(holders);
        all.putAll(newLayout.devices());
        return new PoolCoding(
                newCode,
                coldSeconds,
                newLayout,
                all,
                Math.min(parityMin, newCode.map(ErasureCode::parity).orElse(parityMin)),
                balances,
                index,
                GroupSet.of(groups.stream().map(PgConfig::id).toList()));
    }

    /** A revision for a recovered state, which may not know of all stripes, codes and devices. */
    public PoolCoding recovered(
            Collection<NodeRecord> nodes, long index, Collection<PgConfig> groups) {
        var unknown =
                with().parityMin(isActive() ? parityMin : 1)
                        .isBalancing(false)
                        .revision(index)
                        .build();
        return unknown.revised(code, FragmentLayout.of(nodes, _ -> false), false, index, groups)
                .withAllDevicesOf(nodes);
    }

    private PoolCoding withAllDevicesOf(Collection<NodeRecord> nodes) {
        TreeMap<DeviceId, NodeId> all = new TreeMap<>(holders);
        nodes.forEach(node -> node.devices().forEach(device -> all.put(device, node.id())));
        return withHolders(all);
    }

    /**
     * When no group is left, all stripes have the code, and lie within the layout.
     *
     * @param hasRemnants whether stripes with lost blocks remain, so that reads still need the maps
     */
    public PoolCoding withLeft(GroupSet groups, boolean hasRemnants) {
        if (!groups.isEmpty()) {
            return withLeft(groups);
        }
        return code.isEmpty() && !hasRemnants
                ? NONE
                : with().holders(layout.devices())
                        .parityMin(code.map(ErasureCode::parity).orElse(parityMin))
                        .left(groups)
                        .build();
    }

    /**
     * Substitutes for {@link FragmentInventory.Holder#unit} where the inventory lacks a holder. If
     * the layout has fewer failure domains than the code needs, stripes have several fragments in
     * one.
     */
    String unitOf(DeviceId device, Map<NodeId, NodeRecord> nodes) {
        NodeId id = Objects.requireNonNull(holders.get(device));
        NodeRecord node = nodes.get(id);
        long domains =
                holders.values().stream()
                        .distinct()
                        .map(nodes::get)
                        .map(each -> each == null ? "" : each.failureDomain())
                        .distinct()
                        .count();
        return node == null || domains < code.map(ErasureCode::width).orElse(0)
                ? unitOf(id)
                : layout.find(device)
                        .map(FragmentLayout.Target::domain)
                        .orElse(node.failureDomain());
    }

    /** No failure domain has a space in its name. */
    static String unitOf(NodeId node) {
        return "node " + node.value();
    }
}
