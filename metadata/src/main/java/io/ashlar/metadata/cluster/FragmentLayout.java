package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The devices on which a pool's fragments belong.
 *
 * @param targets sorted by device
 */
public record FragmentLayout(List<Target> targets) {
    public static final FragmentLayout EMPTY = new FragmentLayout(List.of());

    /**
     * @param weight its share of the fragments, relative to the others'
     * @param isOpen false on a cordoned node, which keeps its fragments and gets no new ones
     */
    public record Target(
            DeviceId device, NodeId node, String domain, long weight, boolean isOpen) {}

    public FragmentLayout {
        targets = targets.stream().sorted(Comparator.comparing(Target::device)).toList();
    }

    /** All devices that are not draining, of the nodes that are not being emptied. */
    public static FragmentLayout of(Collection<NodeRecord> nodes, Predicate<NodeRecord> isLeaving) {
        List<Target> targets = new ArrayList<>();
        for (NodeRecord node : nodes) {
            if (!isLeaving.test(node)) {
                addDevices(node, targets);
            }
        }
        return new FragmentLayout(targets);
    }

    /** Weights are in MiB. A node's own weight, in GiB, is divided among its devices by size. */
    private static void addDevices(NodeRecord node, List<Target> targets) {
        SortedMap<DeviceId, Long> mib = new TreeMap<>();
        node.deviceBytes()
                .forEach((device, bytes) -> {
                    if (!node.isDraining(device)) {
                        mib.put(device, Math.max(1, bytes >> 20));
                    }
                });
        long total = mib.values().stream().mapToLong(Long::longValue).sum();
        long set = node.settings().weight();
        mib.forEach((device, size) ->
                targets.add(
                        new Target(
                                device,
                                node.id(),
                                node.failureDomain(),
                                set == 0 ? size : Math.max(1, set * (size * 1024 / total)),
                                node.adminState() == NodeRecord.AdminState.ACTIVE)));
    }

    public Optional<Target> find(DeviceId device) {
        return targets.stream().filter(target -> target.device.equals(device)).findFirst();
    }

    /** The number of failure domains that accept new fragments. */
    public int openDomains() {
        return (int) targets.stream().filter(Target::isOpen).map(Target::domain).distinct().count();
    }

    /** The node of each device. */
    public SortedMap<DeviceId, NodeId> devices() {
        SortedMap<DeviceId, NodeId> devices = new TreeMap<>();
        targets.forEach(target -> devices.put(target.device, target.node));
        return devices;
    }
}
