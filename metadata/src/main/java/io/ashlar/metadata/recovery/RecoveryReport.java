package io.ashlar.metadata.recovery;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Describes what a recovery keeps and loses. */
final class RecoveryReport {

    private final List<String> lines = new ArrayList<>();

    private RecoveryReport() {}

    static String of(DeviceList list, RecoveryPlan plan) {
        RecoveryReport report = new RecoveryReport();
        report.sources(list, plan);
        report.losses(list, plan);
        report.holds(plan.state());
        return String.join("\n", report.lines);
    }

    private void add(String format, Object... arguments) {
        lines.add(format.formatted(arguments));
    }

    private void sources(DeviceList list, RecoveryPlan plan) {
        SavedState saved = list.saved;
        add(
                "Control state: %s, saved %s at index %s",
                saved.origin(), time(saved.export().millis()), saved.state().index());
        if (saved.state().versions().isTooOldToServe()) {
            add(
                    "Format version %s is activated; all nodes need a release that supports it",
                    plan.state().versions().active());
        }
        add(
                "Surveyed: %s; devices: %s",
                nodes(list.nodes.stream().map(each -> each.node().id()).toList()),
                list.devices.size());
        list.missing.values().forEach(each -> add("Lost: %s", each));
        for (Branch other : list.branches) {
            // An interrupted recovery leaves devices that belong to both.
            String foreign =
                    places(
                            list.nodes,
                            each -> other.includes(each) && !list.devices.contains(each.id()));
            if (!foreign.isEmpty()) {
                add(
                        "Foreign, and left unchanged: %s: %s",
                        foreign, contents(other.newestState(list.nodes, Optional.empty())));
            }
        }
        for (Inventory node : list.nodes) {
            NodeRecord known = saved.state().nodes().get(node.node().id());
            node.usable()
                    .filter(each ->
                            list.devices.contains(each.id())
                                    && (known == null || !known.devices().contains(each.id())))
                    .forEach(each ->
                            add(
                                    "Device %s in %s of node %s was not in service; if it had failed, add it to --lost",
                                    each.id(), each.description(), node.node().id().value()));
        }
        int groups = plan.state().placementGroups().size();
        add(
                "Placement groups with an up-to-date replica: %s of %s",
                groups - plan.groupsWithLoss().size(), groups);
    }

    private void losses(DeviceList list, RecoveryPlan plan) {
        add("\nWhat will be lost:");
        add(
                "  - changes after %s to volumes, snapshots, mappings, reservations, keys and tokens; %s",
                time(list.saved.export().millis()),
                plan.isOutdated()
                        ? "this state is probably not the latest"
                        : "the disks show no sign of any");
        if (!list.missing.isEmpty()) {
            add(
                    "  - writes to any volume that only the lost nodes and devices received, if the cluster continued without the others");
        }
        plan.losses.forEach((volume, loss) -> add("  - volume %s: %s", volume, loss));
        if (!plan.unknownPools.isEmpty()) {
            add(
                    "  - the pools with the ids %s, which were created later; their chunks stay on the disks until 'ashlar recovery finish'",
                    plan.unknownPools);
        }
        if (!plan.cancelledJobs.isEmpty()) {
            add("  - the progress of the jobs %s, which are cancelled", plan.cancelledJobs);
        }
    }

    private void holds(ControlState state) {
        List<VolumeRecord> held = state.recovery().heldVolumes(state);
        long inUse =
                state.volumes().values().stream().filter(volume -> !volume.isTrashed()).count();
        add("\nVolumes served at once: %s of %s", inUse - held.size(), inUse);
        for (VolumeRecord volume : held) {
            add("Volume %s is held until 'ashlar recovery release':", volume.name());
            state.recovery().held().getOrDefault(volume.id(), Set.of()).stream()
                    .sorted()
                    .forEach(hold -> add("  - %s", hold.text()));
        }
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.isTrashed() && state.recovery().holds(volume.id())) {
                add("Volume %s is in the trash; restore it if it was in use again", volume.name());
            }
        }
    }

    static String branch(Branch branch, List<Inventory> nodes) {
        return places(nodes, branch::includes)
                + ": "
                + contents(branch.newestState(nodes, Optional.empty()));
    }

    /** Names a node if all its devices are selected, and else the selected devices. */
    private static String places(List<Inventory> nodes, Predicate<Inventory.Device> isSelected) {
        List<String> places = new ArrayList<>();
        for (Inventory node : nodes) {
            String name = "node " + node.node().id().value();
            List<Inventory.Device> own = node.usable().filter(isSelected).toList();
            if (!own.isEmpty() && own.size() == node.usable().count()) {
                places.add(name);
            } else {
                own.forEach(each -> places.add("device " + each.id() + " of " + name));
            }
        }
        return String.join(", ", places);
    }

    private static String contents(Optional<SavedState> saved) {
        return saved.map(each ->
                        "the state of %s, with the volumes %s"
                                .formatted(time(each.export().millis()), each.volumeNames()))
                .orElse("data of unknown volumes");
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }

    static String nodes(Collection<NodeId> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream().sorted().map(Choices::nameOf).collect(Collectors.joining(", "));
    }
}
