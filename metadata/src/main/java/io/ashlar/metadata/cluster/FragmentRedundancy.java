package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * How many fragments the worst stripe of a pool may lack, given the devices that are missing. It
 * never underestimates: any stripe may have a fragment in each {@link
 * FragmentInventory.Holder#unit}.
 */
public final class FragmentRedundancy {
    private final Pool pool;
    private final Map<NodeId, NodeRecord> nodes;
    private final SortedSet<String> missingUnits = new TreeSet<>();
    private final SortedSet<String> missingDomains = new TreeSet<>();
    private final SortedMap<String, Set<String>> unitsByDomain = new TreeMap<>();

    /**
     * @param isPresent whether the fragments of a device that its node lists count
     */
    public FragmentRedundancy(
            Pool pool, Map<NodeId, NodeRecord> nodes, BiPredicate<NodeRecord, DeviceId> isPresent) {
        this.pool = pool;
        this.nodes = nodes;
        pool.coding()
                .holders()
                .forEach((device, id) -> {
                    NodeRecord node = nodes.get(id);
                    String domain = node == null ? id.toString() : node.failureDomain();
                    if (node == null
                            || !node.deviceBytes().containsKey(device)
                            || !isPresent.test(node, device)) {
                        missingUnits.add(unitOf(device));
                        missingDomains.add(domain);
                    } else {
                        unitsByDomain
                                .computeIfAbsent(domain, _ -> new TreeSet<>())
                                .add(unitOf(device));
                    }
                });
    }

    private String unitOf(DeviceId device) {
        FragmentInventory.Holder holder = pool.inventory().holders().get(device);
        return holder == null ? pool.coding().unitOf(device, nodes) : holder.unit();
    }

    /** The failure domains that have a missing device. */
    public SortedSet<String> missingDomains() {
        return Collections.unmodifiableSortedSet(missingDomains);
    }

    /** Whether the missing devices alone may leave a stripe with too few fragments. */
    public boolean isExceeded() {
        return missingUnits.size() > pool.coding().parityMin();
    }

    /** How many more fragments every stripe may lose; negative if one may be unreadable. */
    public int spare() {
        return pool.coding().parityMin() - missingUnits.size() - pool.damage().damagedFragments();
    }

    /** How many more failure domains may fail, whichever they are; negative like {@link #spare}. */
    public int domainsSurvived() {
        int spare = spare();
        if (spare < 0 || !pool.coding().isActive()) {
            return spare;
        }
        List<Long> costs =
                unitsByDomain.values().stream()
                        .map(units ->
                                units.stream().filter(unit -> !missingUnits.contains(unit)).count())
                        .sorted(Comparator.reverseOrder())
                        .toList();
        int survived = 0;
        for (long spent = 0;
                survived < costs.size() && spent + costs.get(survived) <= spare;
                survived++) {
            spent += costs.get(survived);
        }
        return survived;
    }
}
