package io.ashlar.volume;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The control state's history, as a log that only grows. Each node's view lags by itself. */
final class FakeLog {
    static final int PG_COUNT = 4;
    static final int CHUNK_BYTES = 64 * 1024;

    private final FakeWorld world;
    final List<ControlState> history = new ArrayList<>();

    FakeLog(FakeWorld world, SortedMap<NodeId, NodeRecord> nodes) {
        this.world = world;
        SortedMap<Integer, Pool> pools = new TreeMap<>();
        pools.put(1, new Pool(1, "pool", PG_COUNT, 3, 2, Compression.NONE));
        history.add(
                new ControlState(
                        0,
                        new UUID(7, 7),
                        1,
                        2,
                        nodes,
                        pools,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        QosSettings.EMPTY,
                        new TreeMap<>(),
                        ClusterSettings.VERSION_1,
                        JobBoard.EMPTY,
                        Administration.EMPTY,
                        Versions.INITIAL.withActive(FormatVersion.NEWEST.number()),
                        Recovery.NONE,
                        ImportBook.EMPTY,
                        Access.EMPTY,
                        MappingBook.EMPTY,
                        Projects.EMPTY,
                        BackupBook.EMPTY,
                        MirrorBook.EMPTY,
                        SiteBook.EMPTY,
                        LockBook.EMPTY,
                        History.NONE));
    }

    ControlState newest() {
        return history.getLast();
    }

    VolumeId createVolume(long bytes, ProcessId owner, int anyHostLun) {
        ControlState state = newest();
        VolumeId id = new VolumeId(state.nextVolumeId());
        VolumeRecord volume =
                new VolumeRecord(
                        id,
                        "volume" + id.value(),
                        1,
                        bytes,
                        CHUNK_BYTES,
                        512,
                        1,
                        VolumeLayers.FIRST,
                        new UUID(3, id.value()),
                        owner,
                        1,
                        state.index() + 1,
                        null,
                        false,
                        anyHostLun,
                        ReservationTable.EMPTY,
                        VolumeTraits.NONE,
                        java.util.Optional.empty());
        append(volume, state.nextVolumeId() + 1);
        return id;
    }

    /** Doubles the pool's groups. */
    void split() {
        ControlState state = newest();
        Pool pool = state.pools().get(1);
        history.add(
                state.withPool(
                                pool.withStriping(pool.striping().withCount(2 * pool.pgCount())),
                                List.of())
                        .at(state.index() + 1));
        world.nodes.values().forEach(node -> node.metadata.onAppended());
    }

    /** From here on the volume acknowledges what is only cached. */
    void replicate(VolumeId volume) {
        VolumeRecord record = newest().volumes().get(volume);
        append(
                record.withTraits(record.traits().withDurability(Durability.REPLICATED)),
                newest().nextVolumeId());
    }

    private void append(VolumeRecord volume, long nextVolumeId) {
        ControlState state = newest();
        SortedMap<VolumeId, VolumeRecord> volumes = new TreeMap<>(state.volumes());
        volumes.put(volume.id(), volume);
        append(volumes, state.nodes(), state.mappings(), nextVolumeId);
    }

    private void append(
            SortedMap<VolumeId, VolumeRecord> volumes,
            SortedMap<NodeId, NodeRecord> nodes,
            SortedMap<String, SortedMap<Integer, Mapping>> mappings,
            long nextVolumeId) {
        append(volumes, nodes, newest().hosts(), mappings, nextVolumeId);
    }

    private void append(
            SortedMap<VolumeId, VolumeRecord> volumes,
            SortedMap<NodeId, NodeRecord> nodes,
            SortedMap<String, HostRecord> hosts,
            SortedMap<String, SortedMap<Integer, Mapping>> mappings,
            long nextVolumeId) {
        ControlState state = newest();
        history.add(
                new ControlState(
                        state.index() + 1,
                        state.clusterId(),
                        nextVolumeId,
                        state.nextPoolId(),
                        nodes,
                        state.pools(),
                        state.placementGroups(),
                        volumes,
                        hosts,
                        state.nqns(),
                        mappings,
                        state.hostGroups(),
                        state.qos(),
                        state.schedules(),
                        state.settings(),
                        state.jobs(),
                        state.administration(),
                        state.versions(),
                        state.recovery(),
                        state.imports(),
                        state.access(),
                        state.mappingBook(),
                        state.projects(),
                        state.backups(),
                        state.mirrors(),
                        state.sites(),
                        state.locks(),
                        state.history()));
        world.nodes.values().forEach(node -> node.metadata.onAppended());
    }

    void map(String host, VolumeId volume, int lun) {
        ControlState state = newest();
        SortedMap<String, SortedMap<Integer, Mapping>> mappings = new TreeMap<>(state.mappings());
        SortedMap<Integer, Mapping> ofHost =
                new TreeMap<>(mappings.getOrDefault(host, new TreeMap<>()));
        ofHost.put(lun, new Mapping(host, volume, lun));
        mappings.put(host, ofHost);
        append(state.volumes(), state.nodes(), mappings, state.nextVolumeId());
    }

    /** Takes away all that is mapped to the host. */
    void unmap(String host) {
        ControlState state = newest();
        SortedMap<String, SortedMap<Integer, Mapping>> mappings = new TreeMap<>(state.mappings());
        mappings.remove(host);
        append(state.volumes(), state.nodes(), mappings, state.nextVolumeId());
    }

    void host(HostRecord host) {
        SortedMap<String, HostRecord> hosts = new TreeMap<>(newest().hosts());
        hosts.put(host.name(), host);
        ControlState state = newest();
        append(state.volumes(), state.nodes(), hosts, state.mappings(), state.nextVolumeId());
    }

    void delete(VolumeId volume) {
        ControlState state = newest();
        SortedMap<VolumeId, VolumeRecord> volumes = new TreeMap<>(state.volumes());
        volumes.remove(volume);
        append(volumes, state.nodes(), state.mappings(), state.nextVolumeId());
    }

    void register(ProcessId process) {
        ControlState state = newest();
        SortedMap<NodeId, NodeRecord> nodes = new TreeMap<>(state.nodes());
        nodes.put(process.node(), FakeWorld.record(process));
        append(state.volumes(), nodes, state.mappings(), state.nextVolumeId());
    }

    static Command assumingDetached(Command change) {
        return new HostCommand.WithViewPolicy(ViewPolicy.ASSUME_DETACHED, change);
    }

    Outcome apply(Command command) {
        return switch (command) {
            case VolumeCommand.TakeOwnership c ->
                    own(c.volume(), c.expectedAccessEpoch(), c.owner(), false);
            case VolumeCommand.MoveOwnership c ->
                    own(c.volume(), c.expectedAccessEpoch(), c.owner(), true);
            case VolumeCommand.ChangeReservations _,
                    JobCommand.ChangeSettings _,
                    VolumeCommand.ShrinkVolume _,
                    VolumeCommand.HardenVolume _,
                    SnapshotCommand.TakeSnapshots _,
                    SnapshotCommand.TakeCopyPoint _,
                    SnapshotCommand.EndCopyPoint _,
                    SnapshotCommand.RollBack _,
                    SnapshotCommand.FormatVolume _,
                    VolumeCommand.BeginImport _,
                    VolumeCommand.FinishImport _,
                    HostCommand.UnmapVolume _,
                    HostCommand.MapWithMode _,
                    HostCommand.FenceHost _,
                    HostCommand.ReportViews _,
                    HostCommand.WithViewPolicy _,
                    ClusterCommand.SetRdmaPortals _,
                    ProjectCommand.CreateProject _,
                    VolumeCommand.RenameVolume _,
                    VolumeCommand.LimitVolume _,
                    VolumeCommand.PrioritizeVolume _,
                    ClusterCommand.SetPoolLatency _,
                    ClusterCommand.LimitPool _ -> {
                Result result = ControlStateMachine.apply(newest(), newest().index() + 1, command);
                history.add(result.state());
                world.nodes.values().forEach(node -> node.metadata.onAppended());
                yield result.outcome();
            }
            default -> throw new AssertionError("not for this fake: " + command);
        };
    }

    private Outcome own(VolumeId id, long expected, ProcessId owner, boolean isHandedOver) {
        VolumeRecord volume = newest().volumes().get(id);
        if (volume.accessEpoch() != expected) {
            return new Outcome.Rejected(newest().index(), Outcome.Reason.STALE, "another epoch");
        }
        NodeRecord node = newest().nodes().get(owner.node());
        if (isHandedOver && node.adminState() != NodeRecord.AdminState.ACTIVE) {
            return new Outcome.Rejected(newest().index(), Outcome.Reason.STALE, "cordoned");
        }
        append(
                new VolumeRecord(
                        volume.id(),
                        volume.name(),
                        volume.pool(),
                        volume.bytes(),
                        volume.chunkBytes(),
                        volume.logicalBlockBytes(),
                        volume.base(),
                        volume.layers(),
                        volume.identity(),
                        owner,
                        volume.accessEpoch() + 1,
                        newest().index() + 1,
                        volume.owner(),
                        isHandedOver,
                        volume.anyHostLun(),
                        volume.reservations(),
                        volume.traits(),
                        java.util.Optional.empty()),
                newest().nextVolumeId());
        return new Outcome.Applied(newest().index(), 0);
    }

    /** Moves ownership at once. */
    void move(VolumeId volume, ProcessId owner) {
        apply(
                new VolumeCommand.TakeOwnership(
                        volume, newest().volumes().get(volume).accessEpoch(), owner));
    }

    /** Cordons a node. */
    void cordon(NodeId id) {
        ControlState state = newest();
        SortedMap<NodeId, NodeRecord> nodes = new TreeMap<>(state.nodes());
        NodeRecord node = nodes.get(id);
        nodes.put(
                id,
                new NodeRecord(
                        node.id(),
                        node.incarnation(),
                        node.bootId(),
                        node.configuredDomain(),
                        node.addresses(),
                        node.deviceBytes(),
                        NodeRecord.AdminState.CORDONED,
                        node.settings()));
        append(state.volumes(), nodes, state.mappings(), state.nextVolumeId());
    }
}
