package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.Admission;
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
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stamps and state exports on a node's disks. Reading them opens no device. */
final class LocalDisks {
    final List<Inventory.Device> devices = new ArrayList<>();

    private final List<Path> disks;
    private final Map<DeviceId, Path> directories = new HashMap<>();

    /** Equal exports share one state in memory. */
    private final Map<StateExport, StateExport> distinct = new HashMap<>();

    /**
     * @throws OperatorException if a disk is not this node's
     */
    LocalDisks(NodeConfiguration node, NodeDirectory directory, ControlPlaneRepair repair) {
        disks = node.dataDirectories();
        var files = new MetadataFiles(node.metadataDirectory());
        var logged = new Branch(repair.storedGeneration().orElse(-1), repair.storedTimeline());
        for (DeviceSet.Found found : DeviceSet.examine(node, directory)) {
            Path disk = node.diskOf(found.directory());
            boolean isPresent = found.isPresent();
            if (isPresent) {
                directories.put(found.id(), found.directory());
            }
            Optional<SavedState> export = isPresent ? exportOn(disk, node) : Optional.empty();
            Branch exported = export.map(SavedState::branch).orElse(new Branch(0, Timeline.NONE));
            Stamp stamp = isPresent ? stampOf(found.directory(), disk, exported) : Stamp.of(0);
            // Exports lag, and may fail. The node's timeline says how the device has continued.
            Timeline timeline =
                    files.divergence(found.id(), stamp.generation())
                            .orElse(
                                    new Branch(stamp.generation(), Timeline.NONE)
                                            .or(exported)
                                            .or(logged)
                                            .timeline());
            devices.add(
                    new Inventory.Device(
                            found.id(),
                            found.condition(),
                            found.description(),
                            stamp,
                            timeline,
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
        return usable().stream()
                .flatMap(each -> each.export().stream())
                .map(SavedState::export)
                .max(StateExport.BY_AGE)
                .map(StateExport::state);
    }

    StampFile stampOf(Inventory.Device device) {
        return new StampFile(Objects.requireNonNull(directories.get(device.id())));
    }

    /** Those whose files are there, also if they have failed. */
    Stream<Inventory.Device> present() {
        return devices.stream().filter(each -> directories.containsKey(each.id()));
    }

    /** Admits the selected devices; the others are foreign. */
    Admission admit(
            Predicate<Inventory.Device> isSelected, OptionalLong generation, boolean isFormerNode) {
        return new Admission(
                generation,
                present().filter(isSelected).map(Inventory.Device::id).collect(Collectors.toSet())
                        ::contains,
                present()
                        .filter(isSelected.negate())
                        .collect(Collectors.toMap(Inventory.Device::id, this::volumesOf)),
                isFormerNode);
    }

    /** An asterisk if they are unknown. A disk's exports describe only its first device. */
    private List<String> volumesOf(Inventory.Device device) {
        return device.export()
                .filter(export ->
                        !export.mayBeOld() && disks.contains(directories.get(device.id())))
                .map(SavedState::volumeNames)
                .orElse(List.of("*"));
    }
}
