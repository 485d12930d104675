package io.ashlar.node.recovery;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state exports that a starting node finds on its data disks.
 *
 * @param newest the newest state on any disk, or the initial one
 * @param working the newest export of each working disk. Failed disks are left out, because their
 *     exports are never replaced
 */
record DiskExports(ControlState newest, List<OnDisk> working) {
    /**
     * @param device the disk's first
     */
    record OnDisk(DeviceId device, ExportDirectory directory, long generation, Timeline timeline) {}

    /**
     * @param devices the working ones
     */
    static DiskExports read(NodeConfiguration node, Set<DeviceId> devices) {
        StateExport newest = new StateExport(ControlState.initial(), 0, 0);
        List<OnDisk> working = new ArrayList<>();
        for (Path disk : node.dataDirectories()) {
            var directory = new ExportDirectory(disk);
            StateExport export = directory.newest(node.cluster()).orElse(null);
            if (export == null) {
                continue;
            }
            if (StateExport.BY_AGE.compare(export, newest) > 0) {
                newest = export;
            }
            Timeline timeline = export.state().timeline();
            deviceIn(disk)
                    .filter(devices::contains)
                    .ifPresent(id ->
                            working.add(new OnDisk(id, directory, export.generation(), timeline)));
        }
        return new DiskExports(newest.state(), List.copyOf(working));
    }

    boolean hasExport(DeviceId device, long generation) {
        return working.stream()
                .anyMatch(disk -> disk.device.equals(device) && disk.generation == generation);
    }

    /** Empty if the device has no export, or is not the first of its disk. */
    Optional<ExportDirectory> directoryOf(DeviceId device) {
        return working.stream()
                .filter(disk -> disk.device.equals(device))
                .map(OnDisk::directory)
                .findFirst();
    }

    static Optional<DeviceId> deviceIn(Path disk) {
        try {
            return RocksChunkDevice.identify(disk);
        } catch (DeviceException _) {
            return Optional.empty(); // a disk whose identity is unreadable has failed
        }
    }
}
