package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The closed list of a recovery's devices, and the state that it starts from (docs/protocol.md,
 * "Rules of recovery"). Derived from the inventories alone, so that no foreign device is opened.
 */
final class DeviceList {
    final List<Inventory> nodes;
    final List<Branch> branches;
    final Branch branch;
    final SavedState saved;
    final Set<DeviceId> devices;

    /** The nodes that do not answer, and the missing devices of the others; with a description. */
    final SortedMap<String, String> missing = new TreeMap<>();

    private final Choices choices;

    /**
     * @throws RecoveryRefusal unless the choices name one branch, and all that it lacks
     */
    DeviceList(List<Inventory> inventories, Choices choices) {
        this.choices = choices;
        nodes = inventories.stream().map(node -> node.without(choices::isLost)).toList();
        branches = Branch.on(nodes);
        branch = chooseBranch();
        devices = branch.devicesOn(nodes);
        saved =
                branch.newestState(
                                nodes,
                                choices.backup()
                                        .map(file ->
                                                new SavedState(
                                                        file, "the supplied state export", true)))
                        .orElseThrow(() ->
                                new RecoveryRefusal(
                                        "there is neither a Raft log nor a state export for these devices; give --backup a file from 'ashlar recovery backup'"));
        findMissing(inventories);
    }

    private Branch chooseBranch() {
        if (branches.isEmpty()) {
            throw new RecoveryRefusal(
                    "no node that answers has a usable device; mount the data disks, and restart the nodes");
        }
        List<Branch> named = choices.keep().isEmpty() ? branches : namedBranches();
        if (named.size() == 1) {
            return named.getFirst();
        }
        throw new RecoveryRefusal(
                (branches.size() > 1
                                ? "the disks have several histories, which cannot be merged"
                                : "--keep names no surveyed device")
                        + "; give --keep a node or a device that belongs to just the one that is to continue:"
                        + branches.stream()
                                .map(each -> "\n  - " + RecoveryReport.branch(each, nodes))
                                .collect(Collectors.joining()));
    }

    /** A device that belongs to several is in the one that its node's Raft log has, if any. */
    private List<Branch> namedBranches() {
        for (Inventory node : nodes) {
            List<Inventory.Device> kept =
                    node.usable()
                            .filter(each -> choices.keeps(node.node().id(), each.id()))
                            .toList();
            if (!kept.isEmpty()) {
                List<Branch> named =
                        branches.stream()
                                .filter(each -> kept.stream().allMatch(each::includes))
                                .toList();
                return named.size() > 1
                        ? named.stream().filter(each -> each.includesLogOf(node)).toList()
                        : named;
            }
        }
        return List.of();
    }

    private void findMissing(List<Inventory> inventories) {
        Map<DeviceId, NodeId> known = knownDevices();
        Map<DeviceId, Inventory.Device> seen = new HashMap<>();
        for (Inventory node : inventories) {
            for (Inventory.Device device : node.devices()) {
                seen.put(device.id(), device);
                if (device.condition() != Inventory.Condition.FAILED
                        || choices.isLost(device.id())) {
                    known.put(device.id(), node.node().id());
                }
            }
        }
        Set<String> accepted = new HashSet<>();
        for (NodeId node : saved.state().nodes().keySet()) {
            if (inventoryOf(node).isEmpty()) {
                missing.put(
                        Choices.nameOf(node), "node " + node.value() + ", which does not answer");
            }
        }
        known.forEach((id, node) -> {
            Optional<Inventory.Device> device = Optional.ofNullable(seen.get(id));
            accepted.add(id.toString());
            boolean isThere =
                    device.filter(Inventory.Device::isUsable).isPresent() && !choices.isLost(id);
            if (!isThere && inventoryOf(node).isPresent()) {
                // A node without any usable device can be named as a whole.
                boolean isWhole =
                        choices.isLost(node)
                                && inventoryOf(node).get().usable().findAny().isEmpty();
                missing.merge(
                        isWhole ? Choices.nameOf(node) : id.toString(),
                        "device %s of node %s%s"
                                .formatted(
                                        id,
                                        node.value(),
                                        device.map(each -> " (" + each.description() + ")")
                                                .orElse("")),
                        (_, _) -> "the devices of node " + node.value());
            }
        });
        for (String name : choices.lost()) {
            if (!missing.containsKey(name) && !accepted.contains(name)) {
                throw new RecoveryRefusal(
                        "'%s' is neither a node that is missing nor the id of a device; remove it from --lost"
                                .formatted(name));
            }
        }
        List<String> unnamed =
                missing.keySet().stream().filter(name -> !choices.lost().contains(name)).toList();
        if (!unnamed.isEmpty()) {
            throw new RecoveryRefusal(
                    "these may have the newest data, and were not surveyed:"
                            + unnamed.stream()
                                    .map(name -> "\n  - " + missing.get(name))
                                    .collect(Collectors.joining())
                            + "\nStart the nodes, or mount the disks and restart their nodes. A device that returns after the"
                            + " recovery is not used again. If they are lost for good, add --lost "
                            + String.join(",", unnamed));
        }
    }

    private Map<DeviceId, NodeId> knownDevices() {
        ControlState state = saved.state();
        Map<DeviceId, NodeId> known = new TreeMap<>();
        state.pools().values().forEach(pool -> known.putAll(pool.coding().holders()));
        for (PgConfig group : state.placementGroups().values()) {
            group.members().values().forEach(member -> known.put(member.device(), member.node()));
        }
        for (NodeRecord node : state.nodes().values()) {
            node.devices().forEach(device -> known.put(device, node.id()));
        }
        return known;
    }

    private Optional<Inventory> inventoryOf(NodeId id) {
        return nodes.stream().filter(each -> each.node().id().equals(id)).findFirst();
    }

    /**
     * The witnesses without a Raft log of this branch, if a server's state is missing too. Together
     * they may have continued without the surveyed nodes.
     */
    List<NodeId> missingWitnesses() {
        ControlState state = saved.state();
        List<NodeId> silent =
                state.nodes().keySet().stream()
                        .filter(id -> inventoryOf(id).filter(this::hasState).isEmpty())
                        .toList();
        return silent.stream().allMatch(state::isWitness)
                ? List.of()
                : silent.stream().filter(state::isWitness).toList();
    }

    private boolean hasState(Inventory node) {
        return branch.includesLogOf(node)
                || node.usable()
                        .anyMatch(each -> branch.includes(each) && each.export().isPresent());
    }

    /** Higher than every generation that a node or a device knows of. */
    long nextGeneration(List<Inventory> inventories, long nowMillis) {
        Stream<Long> stamped =
                inventories.stream()
                        .flatMap(node -> node.devices().stream())
                        .flatMap(device ->
                                device
                                        .stamp()
                                        .planning(device.stamp().generation())
                                        .planned()
                                        .stream());
        Stream<Long> begun =
                inventories.stream()
                        .flatMap(Inventory::states)
                        .map(each -> each.export().generation());
        return Math.max(nowMillis, Stream.concat(stamped, begun).reduce(0L, Math::max) + 1);
    }
}
