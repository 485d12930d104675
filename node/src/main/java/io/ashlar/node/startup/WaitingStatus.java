package io.ashlar.node.startup;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.nvme.NvmeTargetConfig;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.transport.LinkStatus;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** What a {@link WaitingNode} reports about itself: it has no data path, and no open device. */
record WaitingStatus(NodeConfiguration configuration, ControlAccess control)
        implements LocalStatus, LocalDevices {
    private Condition condition() {
        return UpgradeWait.condition(
                control.unfiltered(), control.isInTouch(), configuration.node());
    }

    ControlException refusal() {
        return UpgradeWait.refusal(condition());
    }

    /** Stands in for a part of the data path, and refuses every call. */
    <T> T refusing(Class<T> part) {
        return part.cast(
                Proxy.newProxyInstance(
                        part.getClassLoader(),
                        new Class<?>[] {part},
                        (_, _, _) -> {
                            throw refusal();
                        }));
    }

    @Override
    public Optional<Condition> upgradeWait() {
        return Optional.of(condition());
    }

    @Override
    public List<Condition> conditions() {
        return List.of(condition());
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public List<String> stalled() {
        return List.of();
    }

    @Override
    public String targetName() {
        return DataPath.targetName(configuration.cluster());
    }

    @Override
    public String subsystemNqn() {
        return NvmeTargetConfig.subsystemNqn(configuration.cluster());
    }

    @Override
    public boolean hasHeartbeat(ProcessId process, Duration within) {
        return false;
    }

    @Override
    public Links links() {
        return Links.INTACT;
    }

    @Override
    public List<LinkStatus> dataLinks() {
        return List.of();
    }

    @Override
    public List<ScrubStatus> scrubs() {
        return List.of();
    }

    @Override
    public Optional<Schemas.Copying> copying() {
        return Optional.empty();
    }

    @Override
    public List<LocalDevice> all() {
        return List.of();
    }

    @Override
    public List<ChunkDevice> replicaDevices() {
        throw refusal();
    }

    @Override
    public int replicasOutOfSync(DeviceId device, ControlState state) {
        throw refusal();
    }

    @Override
    public DeviceId replace(DeviceId failed, boolean mayBeLastCopy) {
        throw refusal();
    }

    @Override
    public int nearlyFullPercent() {
        return configuration.limits().deviceNearlyFullPercent();
    }

    @Override
    public List<Schemas.Disk> disks(DeviceId device) {
        return List.of();
    }

    @Override
    public SortedMap<Integer, EncodedSpace> encodedSpace() {
        return Collections.emptySortedMap();
    }

    @Override
    public UsageCounts usageCounts() {
        throw refusal();
    }

    @Override
    public Growth growth() {
        return Growth.UNKNOWN;
    }
}
