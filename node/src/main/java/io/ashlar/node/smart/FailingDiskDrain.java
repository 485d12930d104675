package io.ashlar.node.smart;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Starts the drains of this node's failing devices: one at a time in the cluster, and only if the
 * node's healthy devices have room. Methods that ask the Raft leader throw {@link ControlException}
 * without one.
 */
record FailingDiskDrain(NodeId self, ControlAccess control) {
    /** The part of a device that a drain leaves free. */
    private static final double HEADROOM = 0.05;

    boolean isDraining(ControlState state, DeviceId device) {
        NodeRecord node = state.nodes().get(self);
        return node != null && node.devices().contains(device) && node.isDraining(device);
    }

    /**
     * The cluster's draining devices that may still have replicas or fragments, with their nodes. A
     * replica that is out of sync may be on any device of its node.
     */
    static Map<DeviceId, NodeId> unfinished(ControlState state) {
        Set<DeviceId> holders = new HashSet<>();
        Set<NodeId> outOfSync = new HashSet<>();
        for (PgConfig group : state.placementGroups().values()) {
            group.members().values().forEach(member -> holders.add(member.device()));
            group.targets().stream()
                    .filter(node -> !group.members().containsKey(node))
                    .forEach(outOfSync::add);
        }
        state.pools().values().forEach(pool -> holders.addAll(pool.coding().holders().keySet()));
        Map<DeviceId, NodeId> unfinished = new TreeMap<>();
        for (NodeRecord node : state.nodes().values()) {
            for (DeviceId device : node.devices()) {
                if (node.isDraining(device)
                        && (holders.contains(device) || outOfSync.contains(node.id()))) {
                    unfinished.put(device, node.id());
                }
            }
        }
        return unfinished;
    }

    /**
     * Why a device cannot be drained, even when it is its turn.
     *
     * @param healthy this node's working devices whose disks have no known problem
     */
    Optional<String> obstacle(ControlState state, LocalDevice device, List<LocalDevice> healthy) {
        NodeRecord node = state.nodes().get(self);
        if (node == null || !node.devices().contains(device.id())) {
            return Optional.of("it is not registered");
        }
        long roomBytes =
                healthy.stream()
                        .filter(other -> isTarget(node, other.id(), device.id()))
                        .flatMap(other -> other.device().stream())
                        .map(ChunkDevice::space)
                        .mapToLong(space ->
                                Math.max(
                                        0,
                                        space.availableBytes()
                                                - (long) (HEADROOM * space.capacityBytes())))
                        .sum();
        if (roomBytes <= device.device().orElseThrow().space().usedBytes()) {
            return Optional.of("the node's healthy disks of its class have no room for its data");
        }
        try {
            // So that a refusal is not appended to the Raft log again and again.
            control.check(new ClusterCommand.DrainDevice(self, device.id(), true));
            return Optional.empty();
        } catch (ControlException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isTarget(NodeRecord node, DeviceId other, DeviceId source) {
        return node.devices().contains(other)
                && !node.isDraining(other)
                && node.classOf(other).equals(node.classOf(source));
    }

    /**
     * Starts a drain. Of two nodes that do so together, at least one sees the other's drain, and
     * withdraws its own.
     *
     * @return the state afterwards
     */
    ControlState start(DeviceId device) {
        control.submitPlain(new ClusterCommand.DrainDevice(self, device, true));
        if (!Set.of(device).containsAll(unfinished(control.current()).keySet())) {
            control.submitPlain(new ClusterCommand.DrainDevice(self, device, false));
        }
        return control.current();
    }
}
