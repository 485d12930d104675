package io.ashlar.control.core;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.UsageCounts;
import java.util.List;
import java.util.SortedMap;

/** This node's devices, and what is stored on them. Thread-safe. */
public interface LocalDevices {
    List<LocalDevice> all();

    /** The working devices as the groups see them, each with its own chunks after a split. */
    List<ChunkDevice> replicaDevices();

    /** The replicas on a device that are out of sync and stay: to catch up, or as kept ones. */
    int replicasOutOfSync(DeviceId device, ControlState state);

    /**
     * Replaces a failed device with an empty one, and returns the new id.
     *
     * @param mayBeLastCopy whether to keep its files even if they are useless without their index
     * @throws io.ashlar.chunkstore.DeviceException with a message of the form "problem; remedy"
     */
    DeviceId replace(DeviceId failed, boolean mayBeLastCopy);

    /**
     * Makes the checks of {@link #replace} on the device's directory, and changes nothing.
     *
     * @throws io.ashlar.chunkstore.DeviceException as that would
     */
    default void checkReplace(DeviceId failed, boolean mayBeLastCopy) {}

    /** The usage in percent at which a device counts as nearly full. */
    int nearlyFullPercent();

    /** The physical disks of one of its devices; empty if they are unknown. */
    List<Schemas.Disk> disks(DeviceId device);

    /** The stripes of the groups of which this node is primary, by pool. */
    SortedMap<Integer, EncodedSpace> encodedSpace();

    /** What volumes store in the groups of which this node is primary. */
    UsageCounts usageCounts();

    Growth growth();
}
