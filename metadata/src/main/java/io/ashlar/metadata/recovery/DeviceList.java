package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The closed list of a recovery's devices, and the state that it starts from (docs/dev/protocol.md,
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
        Optional<SavedState> supplied =
                choices.backup()
                        .map(file -> new SavedState(file, "the supplied state export", true));
        String noState =
                "there is neither a Raft log nor a state export of these devices' history; give --backup a file that 'ashlar recovery backup' wrote in it";
        saved = branch.newestState(nodes, supplied).orElseThrow(() -> new RecoveryRefusal(noState));
        checkLost(findMissing(inventories));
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
        List<String> all =
                branches.stream().map(each -> RecoveryReport.branch(each, nodes)).toList();
        throw new RecoveryRefusal(
                "%s; give --keep a node or a device that belongs to just the one that is to continue:\n  - %s",
                all.size() > 1
                        ? "the disks have several histories, which cannot be merged"
                        : "--keep names no surveyed device",
                String.join("\n  - ", all));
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

    /** Returns the devices that exist or should. */
    private Set<DeviceId> findMissing(List<Inventory> inventories) {
        for (NodeId node : saved.state().nodes().keySet()) {
            if (inventoryOf(node).isEmpty()) {
                missing.put(
                        Choices.nameOf(node), "node " + node.value() + ", which does not answer");
            }
        }
        Map<DeviceId, NodeId> known = knownDevices();
        Map<DeviceId, String> descriptions = new HashMap<>();
        for (Inventory node : inventories) {
            for (Inventory.Device device : node.devices()) {
                descriptions.put(device.id(), " (" + device.description() + ")");
                if (device.condition() != Inventory.Condition.FAILED
                        || choices.isLost(device.id())) {
                    known.put(device.id(), node.node().id());
                }
            }
        }
        known.forEach((id, node) -> {
            List<DeviceId> usable =
                    inventoryOf(node).stream()
                            .flatMap(Inventory::usable)
                            .map(Inventory.Device::id)
                            .toList();
            if (choices.isLost(node) && usable.isEmpty()) {
                missing.putIfAbsent(Choices.nameOf(node), "the devices of node " + node.value());
            } else if (inventoryOf(node).isPresent() && !usable.contains(id)) {
                String name = "device " + id + " of node " + node.value();
                missing.put(id.toString(), name + descriptions.getOrDefault(id, ""));
            }
        });
        return known.keySet();
    }

    private void checkLost(Set<DeviceId> known) {
        Set<String> wrong = new TreeSet<>(choices.lost());
        wrong.removeAll(missing.keySet());
        known.forEach(id -> wrong.remove(id.toString()));
        if (!wrong.isEmpty()) {
            throw new RecoveryRefusal(
                    "'%s' is neither a node that is missing nor the id of a device; remove it from --lost",
                    wrong.iterator().next());
        }
        SortedMap<String, String> unnamed = new TreeMap<>(missing);
        unnamed.keySet().removeAll(choices.lost());
        if (!unnamed.isEmpty()) {
            throw new RecoveryRefusal(
                    "these may have the newest data, and were not surveyed:\n  - %s\nStart the nodes, or mount the disks and restart their nodes. A device that returns after the recovery is not used again. If they are lost for good, add --lost %s",
                    String.join("\n  - ", unnamed.values()), String.join(",", unnamed.keySet()));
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

    /** Whether a witness and a server, which may have continued together, both gave no state. */
    boolean lacksWitness() {
        return saved.state().nodes().keySet().stream()
                        .filter(id -> inventoryOf(id).filter(this::hasState).isEmpty())
                        .map(saved.state()::isWitness)
                        .distinct()
                        .count()
                == 2;
    }

    private boolean hasState(Inventory node) {
        return branch.includesLogOf(node)
                || node.usable()
                        .anyMatch(each -> branch.includes(each) && each.export().isPresent());
    }
}
