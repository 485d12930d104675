package io.ashlar.node.startup;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.devices.UsageRecorder;
import io.ashlar.node.metrics.Metrics;
import io.ashlar.node.smart.DiskMonitor;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.service.ReplicationNode;
import java.util.List;
import java.util.SortedMap;

/** The control plane's view of this node's devices. */
record NodeDevices(
        DeviceSet devices,
        ReplicationNode groups,
        Registration registration,
        Metrics metrics,
        DiskMonitor monitor,
        UsageRecorder usage,
        int nearlyFullPercent)
        implements LocalDevices {
    @Override
    public List<LocalDevice> all() {
        return devices.all();
    }

    @Override
    public List<ChunkDevice> replicaDevices() {
        return groups.devices();
    }

    @Override
    public int replicasOutOfSync(DeviceId device, ControlState state) {
        return groups.replicasOutOfSync(device, state);
    }

    @Override
    public DeviceId replace(DeviceId failed, boolean mayBeLastCopy) {
        ChunkDevice device = devices.replace(failed, mayBeLastCopy);
        add(device);
        devices.formatPartsBeside(device.id()).forEach(this::add);
        return device.id();
    }

    @Override
    public void checkReplace(DeviceId failed, boolean mayBeLastCopy) {
        devices.checkReplace(failed, mayBeLastCopy);
    }

    private void add(ChunkDevice device) {
        registration.updateDevices(devices.capacities());
        groups.addDevice(device);
        metrics.add(device);
    }

    @Override
    public List<Schemas.Disk> disks(DeviceId device) {
        return monitor.disks(device);
    }

    @Override
    public SortedMap<Integer, EncodedSpace> encodedSpace() {
        return groups.encodedSpace();
    }

    @Override
    public UsageCounts usageCounts() {
        return groups.usageCounts();
    }

    @Override
    public Growth growth() {
        return usage.growth();
    }
}
