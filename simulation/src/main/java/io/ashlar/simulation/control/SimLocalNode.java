package io.ashlar.simulation.control;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.control.LocalNode;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Growth;
import io.ashlar.control.core.ImportWriter;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.core.LocalDevices;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.LocalRaft;
import io.ashlar.control.core.LocalStatus;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.EncodedSpace;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.UsageCounts;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.replication.transport.LinkStatus;
import io.ashlar.simulation.NodeProgram;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.service.VolumeNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** A simulated node as the control plane sees it. It has what volumes, backups and mirrors use. */
record SimLocalNode(
        SimProcess process,
        SimMetadata metadata,
        NodeProgram.Running program,
        ReplicationNode groups,
        VolumeService volumes,
        ImportWriter importWriter)
        implements LocalRaft, LocalDevices, LocalStatus {

    LocalNode parts() {
        VolumeNode node = program.volumes().orElseThrow().node();
        return new LocalNode(
                process.id(),
                process.clock(),
                this,
                this,
                this,
                _ -> {
                    throw ControlException.invalid(
                            "a simulated node takes no step through its API",
                            "use RecoveryProposal");
                },
                () -> new LocalKeys(SimKeys.CLUSTER, Optional.empty()),
                node.moves(),
                node.snapshots(),
                node.fencing(),
                importWriter,
                groups,
                groups.counters(),
                _ -> List.of(),
                _ -> new Schemas.LocalHistory(List.of(), null),
                () -> "");
    }

    private static UnsupportedOperationException notSimulated() {
        return new UnsupportedOperationException("not simulated");
    }

    @Override
    public boolean isReady() {
        return volumes.isReady();
    }

    @Override
    public List<String> stalled() {
        return List.of();
    }

    @Override
    public Set<NodeId> voters() {
        return Set.copyOf(metadata.voters());
    }

    @Override
    public boolean canVote() {
        return true;
    }

    @Override
    public List<LocalDevice> all() {
        return List.of();
    }

    @Override
    public boolean hasHeartbeat(ProcessId other, Duration within) {
        return groups.isReachable(other);
    }

    @Override
    public Links links() {
        return program.links();
    }

    @Override
    public List<LinkStatus> dataLinks() {
        return List.of();
    }

    @Override
    public int replicasOutOfSync(DeviceId device, ControlState state) {
        return groups.replicasOutOfSync(device, state);
    }

    @Override
    public SortedMap<Integer, EncodedSpace> encodedSpace() {
        return groups.encodedSpace();
    }

    @Override
    public List<ScrubStatus> scrubs() {
        return groups.scrubs();
    }

    @Override
    public Optional<Schemas.Copying> copying() {
        return Optional.empty();
    }

    @Override
    public List<Condition> conditions() {
        return List.of();
    }

    @Override
    public long term() {
        throw notSimulated();
    }

    @Override
    public CompletableFuture<Void> takeOut(NodeId node) {
        throw notSimulated();
    }

    @Override
    public String targetName() {
        throw notSimulated();
    }

    @Override
    public String subsystemNqn() {
        throw notSimulated();
    }

    @Override
    public List<ChunkDevice> replicaDevices() {
        throw notSimulated();
    }

    @Override
    public DeviceId replace(DeviceId failed, boolean mayBeLastCopy) {
        throw notSimulated();
    }

    @Override
    public int nearlyFullPercent() {
        return 85;
    }

    @Override
    public List<Schemas.Disk> disks(DeviceId device) {
        return List.of();
    }

    @Override
    public UsageCounts usageCounts() {
        return groups.usageCounts();
    }

    @Override
    public Growth growth() {
        return new Growth(0, 0, 0);
    }
}
