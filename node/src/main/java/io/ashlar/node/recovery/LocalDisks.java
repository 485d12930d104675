package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.recovery.Branch;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.RecoveryReport;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Stamp;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.devices.StampFile;
import io.ashlar.node.identity.NodeDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The stamps and state exports on a node's disks. Reading them opens no device.
 *
 * @param directories of the devices
 */
record LocalDisks(List<Inventory.Device> devices, Map<DeviceId, Path> directories) {

    /**
     * @throws OperatorException if a disk is not this node's
     */
    static LocalDisks read(
            NodeConfiguration node, NodeDirectory directory, ControlPlaneRepair repair) {
        var files = new MetadataFiles(node.metadataDirectory());
        Map<Path, Optional<SavedState>> exports = exportsOf(node);
        OptionalLong logged = repair.storedGeneration();
        Timeline acted = repair.storedTimeline();
        List<Inventory.Device> devices = new ArrayList<>();
        Map<DeviceId, Path> directories = new LinkedHashMap<>();
        for (DeviceSet.Found found : DeviceSet.examine(node, directory)) {
            directories.put(found.id(), found.directory());
            if (found.condition() != Inventory.Condition.USABLE) {
                devices.add(
                        new Inventory.Device(
                                found.id(),
                                found.condition(),
                                found.description(),
                                Stamp.of(0),
                                Timeline.NONE,
                                Optional.empty()));
                continue;
            }
            Path disk = node.diskOf(found.directory());
            Optional<SavedState> export = exports.getOrDefault(disk, Optional.empty());
            Stamp stamp = stampOf(found.directory(), disk, export);
            Timeline timeline =
                    export.filter(each -> each.export().generation() == stamp.generation())
                            .map(each -> each.state().timeline())
                            .orElse(Timeline.NONE);
            // Exports lag, and may fail. The node's own timeline says where the device went on.
            Timeline later = files.divergence(found.id(), stamp.generation());
            if (later.segments().isEmpty() && logged.equals(OptionalLong.of(stamp.generation()))) {
                later = acted;
            }
            if (later.index() > timeline.index() && !later.divergesFrom(timeline)) {
                timeline = later;
            }
            devices.add(
                    new Inventory.Device(
                            found.id(),
                            found.condition(),
                            found.description(),
                            stamp,
                            timeline,
                            export));
        }
        return new LocalDisks(devices, directories);
    }

    /** Before format version 6, a recovery left no stamps, but exports of its generation. */
    private static Stamp stampOf(Path device, Path disk, Optional<SavedState> export) {
        boolean hasStamps = new StampFile(disk).read().isPresent();
        return new StampFile(device)
                .read()
                .orElse(
                        Stamp.of(
                                hasStamps
                                        ? 0
                                        : export.map(each -> each.export().generation())
                                                .orElse(0L)));
    }

    /** Equal exports share one state in memory. */
    private static Map<Path, Optional<SavedState>> exportsOf(NodeConfiguration node) {
        Map<Branch, StateExport> distinct = new HashMap<>();
        Map<Path, Optional<SavedState>> exports = new HashMap<>();
        String origin = "a state export on node " + node.node().value();
        for (Path disk : node.dataDirectories()) {
            var directory = new ExportDirectory(disk);
            exports.put(
                    disk,
                    directory
                            .newest(node.cluster())
                            .map(export ->
                                    export.state().timeline().segments().isEmpty()
                                            ? export
                                            : distinct.computeIfAbsent(
                                                    new Branch(
                                                            export.generation(),
                                                            export.state().timeline()),
                                                    _ -> export))
                            .map(export ->
                                    new SavedState(export, origin, directory.isOutdated(export))));
        }
        return exports;
    }

    /**
     * A disk's further parts come before its first, whose stamp ends the fallback to its exports.
     */
    List<Inventory.Device> usable() {
        return devices.reversed().stream().filter(Inventory.Device::isUsable).toList();
    }

    Optional<StateExport> newestExport() {
        return devices.stream()
                .flatMap(each -> each.export().stream())
                .map(SavedState::export)
                .max(StateExport.BY_AGE);
    }

    StampFile stampOf(Inventory.Device device) {
        return new StampFile(Objects.requireNonNull(directories.get(device.id())));
    }

    /** The devices that are not selected, each with a description for health. */
    Map<DeviceId, String> foreign(Predicate<Inventory.Device> isSelected) {
        return usable().stream()
                .filter(isSelected.negate())
                .collect(
                        Collectors.toMap(
                                Inventory.Device::id,
                                each ->
                                        "it belongs to another history than the cluster, and has "
                                                + RecoveryReport.contents(each.export())));
    }
}
