package io.ashlar.node.startup;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.ProcessId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.control.LocalNode;
import io.ashlar.control.Operations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalRecovery;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.http.ApiServer;
import io.ashlar.http.client.HttpPeerClient;
import io.ashlar.http.client.HttpPeers;
import io.ashlar.http.routes.AdminApi;
import io.ashlar.http.support.Diagnostics;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.datapath.DataPath;
import io.ashlar.node.services.KeyRing;
import io.ashlar.nvme.NvmeTargetConfig;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeSnapshots;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The API of a {@link WaitingNode} or a {@link StandbyNode}, and what it reports about itself: it
 * has no data path, and no open device.
 *
 * @param cause why it serves no hosts
 */
record WaitingStatus(
        NodeConfiguration configuration, Supplier<Condition> cause, ControlState storedState)
        implements LocalStatus, LocalDevices {

    /** Serves the API, with stand-ins for the data path. */
    void startApi(
            Components components,
            ProcessId self,
            ControlAccess control,
            Function<HttpPeers, LocalRaft> raft,
            LocalRecovery recovery,
            Optional<ApiSecurity> security,
            DescriptorBudget descriptors) {
        BootTimeClock clock = components.clock;
        KeyRing keys = KeyRing.open(configuration.keyFile());
        var peers =
                components.opened("peer interface", new HttpPeers(security.map(ApiSecurity::tls)));
        var local =
                new LocalNode(
                        self,
                        clock,
                        raft.apply(peers),
                        this,
                        this,
                        recovery,
                        keys::read,
                        refusing(VolumeMoves.class),
                        refusing(VolumeSnapshots.class),
                        refusing(HostFencing.class),
                        refusing(ImportWriter.class),
                        refusing(BlockGroups.class),
                        new ReplicationCounters(),
                        _ -> List.of(),
                        _ -> {
                            throw refusal();
                        },
                        () -> "");
        var operations =
                new Operations(
                        control,
                        local,
                        peers,
                        (name, link, token) -> new HttpPeerClient(name, link, token, clock),
                        new Repositories(keys::keys, StoreLocation::open, control.env().clock()),
                        security);
        components.opened("mirror peers", operations.mirroring.mirrorServices.peers());
        var diagnostics =
                new Diagnostics(
                        configuration.file(),
                        configuration.log().file(),
                        control.env().wallClock());
        AdminApi api = new AdminApi(operations, peers, diagnostics::addTo);
        HostPort address = configuration.addresses().api();
        components.listening(
                "interface",
                () -> ApiServer.start(api, clock, address, descriptors.apiConnections()));
    }

    private boolean isUpgrading() {
        return cause.get().code().equals(HealthCode.UPGRADE_WAITING.name());
    }

    private ControlException refusal() {
        Condition wait = cause.get();
        return isUpgrading()
                ? UpgradeWait.refusal(wait)
                : ControlException.outOfTouch(wait.message(), wait.remedy());
    }

    /** Stands in for a part of the data path, and refuses every call. */
    private <T> T refusing(Class<T> part) {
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
        return Optional.of(cause.get()).filter(_ -> isUpgrading());
    }

    @Override
    public List<Condition> conditions() {
        return List.of(cause.get());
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
    public void checkReplace(DeviceId failed, boolean mayBeLastCopy) {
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
