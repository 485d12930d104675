package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.RecoveryReport;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.devices.StampFile;
import io.ashlar.node.identity.NodeDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The stamps and state exports on a node's disks. Reading them opens no device. */
final class LocalDisks {
    final List<Inventory.Device> devices = new ArrayList<>();

    private final Map<DeviceId, Path> directories = new HashMap<>();

    /** Equal exports share one state in memory. */
    private final Map<StateExport, StateExport> distinct = new HashMap<>();

    /**
     * @throws OperatorException if a disk is not this node's
     */
    LocalDisks(NodeConfiguration node, NodeDirectory directory, ControlPlaneRepair repair) {
        var files = new MetadataFiles(node.metadataDirectory());
        var logged = new Branch(repair.storedGeneration().orElse(-1), repair.storedTimeline());
        for (DeviceSet.Found found : DeviceSet.examine(node, directory)) {
            directories.put(found.id(), found.directory());
            Path disk = node.diskOf(found.directory());
            boolean isUsable = found.condition() == Inventory.Condition.USABLE;
            Optional<SavedState> export = isUsable ? exportOn(disk, node) : Optional.empty();
            Branch exported = export.map(SavedState::branch).orElse(new Branch(0, Timeline.NONE));
            Stamp stamp = isUsable ? stampOf(found.directory(), disk, exported) : Stamp.of(0);
            var diverged =
                    new Branch(
                            stamp.generation(), files.divergence(found.id(), stamp.generation()));
            // Exports lag, and may fail. The node's timeline says how the device has continued.
            Branch branch = new Branch(stamp.generation(), Timeline.NONE).or(exported);
            branch = branch.or(diverged.timeline().segments().isEmpty() ? logged : diverged);
            devices.add(
                    new Inventory.Device(
                            found.id(),
                            found.condition(),
                            found.description(),
                            stamp,
                            branch.timeline(),
                            export));
        }
    }

    /** Releases up to 0.7.0 left no stamps in a recovery, but exports of its generation. */
    private static Stamp stampOf(Path device, Path disk, Branch exported) {
        boolean hasStamps = new StampFile(disk).read().isPresent();
        return new StampFile(device).read().orElse(Stamp.of(hasStamps ? 0 : exported.generation()));
    }

    private Optional<SavedState> exportOn(Path disk, NodeConfiguration node) {
        var directory = new ExportDirectory(disk);
        String origin = "a state export on node " + node.node().value();
        return directory
                .newest(node.cluster())
                .map(export -> distinct.computeIfAbsent(export, _ -> export))
                .map(export -> new SavedState(export, origin, directory.isOutdated(export)));
    }

    /** A disk's first device comes last, because its stamp ends the fallback to the exports. */
    List<Inventory.Device> usable() {
        return devices.reversed().stream().filter(Inventory.Device::isUsable).toList();
    }

    Optional<ControlState> newestState() {
        return distinct.keySet().stream().max(StateExport.BY_AGE).map(StateExport::state);
    }

    StampFile stampOf(Inventory.Device device) {
        return new StampFile(Objects.requireNonNull(directories.get(device.id())));
    }

    /** The devices that are not selected, each with a description for health. */
    Map<DeviceId, String> foreign(Predicate<Inventory.Device> isSelected) {
        String text = "it belongs to another history than the cluster, and has ";
        return usable().stream()
                .filter(isSelected.negate())
                .collect(
                        Collectors.toMap(
                                Inventory.Device::id,
                                each -> text + RecoveryReport.contents(each.export())));
    }
}
