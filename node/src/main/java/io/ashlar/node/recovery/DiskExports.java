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
import java.util.Set;

/**
 * The state exports that a starting node finds on its data disks.
 *
 * @param newest the newest state on any disk, or the initial one
 * @param working the newest export of each working disk. Failed disks are left out, because their
 *     exports are never replaced
 */
record DiskExports(ControlState newest, List<OnDisk> working) {
    record OnDisk(ExportDirectory directory, long generation, Timeline timeline) {}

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
            if (holdsOneOf(devices, disk)) {
                working.add(new OnDisk(directory, export.generation(), export.state().timeline()));
            }
        }
        return new DiskExports(newest.state(), List.copyOf(working));
    }

    private static boolean holdsOneOf(Set<DeviceId> devices, Path disk) {
        try {
            return RocksChunkDevice.identify(disk).filter(devices::contains).isPresent();
        } catch (DeviceException _) {
            return false; // a disk whose identity is unreadable has failed
        }
    }
}
