package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The control state within a snapshot: the fields in the order of the record, each map as a count
 * and its values in order. Part of the body of {@code SnapshotCodec}, whose version covers it.
 */
final class ControlStateCodec {
    private static final int NODE_BYTES_MIN = 41;
    private static final int GROUP_BYTES_MIN = 52;
    private static final int MEMBER_BYTES = 42;
    private static final int VOLUME_BYTES_MIN = 91;
    private static final int HOST_BYTES_MIN = 2;
    private static final int MAPPING_BYTES_MIN = 14;

    /** The first version with NVMe addresses of nodes and NQNs of hosts. */
    private static final int VERSION_WITH_NVME = 19;

    /** The first version with API tokens, also in the audit log, and the keys of nodes. */
    private static final int VERSION_WITH_ACCESS = 20;

    /** The first version in which a node can have several portals. */
    private static final int VERSION_WITH_PORTALS = 21;

    /** The first version with NVMe keys of hosts and claimed ranges of controller ids. */
    private static final int VERSION_WITH_NVME_KEYS = 22;

    /** The first version with mutes of health conditions. */
    private static final int VERSION_WITH_MUTES = 23;

    /** The first version with the active format version and the builds of the nodes. */
    private static final int VERSION_WITH_BUILDS = 24;

    /** The first version with the last recovery. */
    private static final int VERSION_WITH_RECOVERY = 25;

    /** The first version that is followed by the protobuf section. */
    static final int VERSION_WITH_PROTOBUF = 26;

    private static final int CREATED = 0;
    private static final int TAKEN = 1;
    private static final int HANDED_OVER = 2;

    private ControlStateCodec() {}

    static void write(ByteBuf out, ControlState state) {
        out.writeLong(state.index());
        Wire.writeUuid(out, state.clusterId());
        out.writeLong(state.nextVolumeId());
        Fields.writeAll(out, state.nodes().values(), node -> Fields.writeNodeRecord(out, node));
        Fields.writeAll(out, state.pools().values(), pool -> PoolCodec.write(out, pool));
        Fields.writeAll(out, state.placementGroups().values(), group -> writeGroup(out, group));
        Fields.writeAll(out, state.volumes().values(), volume -> writeVolume(out, volume));
        out.writeInt(state.hosts().size());
        for (HostRecord host : state.hosts().values()) {
            Fields.writeText(out, host.name());
            Fields.writeChap(out, host.clear());
        }
        HostGroupCodec.writeOwnMappings(out, state);
        JobCodec.writeSettings(out, state.settings());
        JobCodec.writeBoard(out, state.jobs());
        Fields.writeVolumes(
                out,
                state.volumes().values(),
                ControlStateCodec::hasReservations,
                volume -> ReservationCodec.writeTable(out, volume.reservations()));
        out.writeBoolean(state.settings().explicitAlua());
        HostGroupCodec.write(out, state);
        AdministrationCodec.write(out, state.administration());
        TraitsCodec.writeTrash(out, state.settings().trash());
        TraitsCodec.write(out, state.volumes().values());
        LayersCodec.write(out, state);
        QosCodec.write(out, state.qos());
        ScheduleCodec.write(out, state.schedules());
        CopyPointCodec.write(out, state);
        ImportCodec.write(out, state.imports());
        SealedCodec.writeHosts(out, state.hosts().values());
        SealedCodec.writeVolumes(out, state.volumes().values());
        TraitsCodec.writeReplicated(out, state.volumes().values());
        ProtectionCodec.write(out, state.volumes().values());
        out.writeInt(state.nextPoolId());
        NvmeCodec.writeNodes(out, state.nodes().values());
        NvmeCodec.writeNqns(out, state.nqns());
        PortalCodec.writeNodes(out, state.nodes().values());
        SealedCodec.writeNvmeHosts(out, state.hosts().values());
        NvmeCodec.writeRanges(out, state.nodes().values());
        HealthMuteCodec.writeAll(out, state.administration().mutes());
        VersionsCodec.write(out, state.versions());
        RecoveryCodec.write(out, state.recovery());
        AccessCodec.write(out, state.access());
    }

    /**
     * @param version of the snapshot around it
     */
    static ControlState read(ByteBuf in, int version) {
        long index = Wire.readLong(in);
        UUID clusterId = Wire.readUuid(in);
        long nextVolumeId = Wire.readLong(in);
        if (index < 0 || nextVolumeId < 1) {
            throw new WireFormatException("index " + index + ", next volume " + nextVolumeId);
        }
        TreeMap<NodeId, NodeRecord> nodes =
                Fields.readKeyed(in, NODE_BYTES_MIN, Fields::readNodeRecord, NodeRecord::id);
        TreeMap<Integer, Pool> pools =
                Fields.readKeyed(in, PoolCodec.BYTES_MIN, PoolCodec::read, Pool::id);
        TreeMap<PgId, PgConfig> groups =
                Fields.readKeyed(in, GROUP_BYTES_MIN, ControlStateCodec::readGroup, PgConfig::id);
        TreeMap<VolumeId, VolumeRecord> volumes =
                Fields.readKeyed(
                        in, VOLUME_BYTES_MIN, ControlStateCodec::readVolume, VolumeRecord::id);
        TreeMap<String, HostRecord> hosts = new TreeMap<>();
        for (int i = Fields.readStateCount(in, HOST_BYTES_MIN); i > 0; i--) {
            String host = Fields.readText(in);
            Fields.putNew(hosts, host, new HostRecord(host, Fields.readChap(in), Optional.empty()));
        }
        TreeMap<String, SortedMap<Integer, Mapping>> mappings = readMappings(in);
        ClusterSettings settings = JobCodec.readSettings(in);
        JobBoard jobs = JobCodec.readBoard(in);
        Fields.amendVolumes(
                in,
                volumes,
                "reservations",
                ControlStateCodec::hasReservations,
                volume -> volume.withReservations(ReservationCodec.readTable(in)));
        settings = settings.withExplicitAlua(Wire.readBoolean(in));
        SortedMap<String, HostGroup> hostGroups = HostGroupCodec.read(in, hosts.keySet(), mappings);
        Administration administration =
                AdministrationCodec.read(in, version >= VERSION_WITH_ACCESS);
        settings = settings.withTrash(TraitsCodec.readTrash(in));
        TraitsCodec.read(in, volumes);
        LayersCodec.read(in, volumes);
        QosSettings qos = QosCodec.read(in);
        SortedMap<String, SnapshotSchedule> schedules = ScheduleCodec.readAll(in);
        CopyPointCodec.read(in, volumes);
        ImportBook imports = ImportCodec.read(in);
        SealedCodec.readHosts(in, hosts);
        SealedCodec.readVolumes(in, volumes);
        TraitsCodec.readReplicated(in, volumes);
        ProtectionCodec.read(in, volumes);
        int lastPoolId = pools.isEmpty() ? 0 : pools.lastKey();
        int nextPoolId = Wire.readInt(in);
        if (nextPoolId <= lastPoolId) {
            throw new WireFormatException("pool " + lastPoolId + ", and next " + nextPoolId);
        }
        SortedMap<String, String> nqns = Collections.emptySortedMap();
        if (version >= VERSION_WITH_NVME) {
            NvmeCodec.readNodes(in, nodes);
            nqns = NvmeCodec.readNqns(in, hosts.keySet());
        }
        if (version >= VERSION_WITH_PORTALS) {
            PortalCodec.readNodes(in, nodes);
        }
        if (version >= VERSION_WITH_NVME_KEYS) {
            SealedCodec.readNvmeHosts(in, hosts);
            NvmeCodec.readRanges(in, nodes);
        }
        if (version >= VERSION_WITH_MUTES) {
            administration = administration.withMutes(HealthMuteCodec.readAll(in));
        }
        return ControlState.initial()
                .with()
                .index(index)
                .clusterId(clusterId)
                .nextVolumeId(nextVolumeId)
                .nextPoolId(nextPoolId)
                .nodes(Collections.unmodifiableSortedMap(nodes))
                .pools(Collections.unmodifiableSortedMap(pools))
                .placementGroups(Collections.unmodifiableSortedMap(groups))
                .volumes(Collections.unmodifiableSortedMap(volumes))
                .hosts(Collections.unmodifiableSortedMap(hosts))
                .nqns(nqns)
                .mappings(Collections.unmodifiableSortedMap(mappings))
                .hostGroups(hostGroups)
                .qos(qos)
                .schedules(schedules)
                .settings(settings)
                .jobs(jobs)
                .administration(administration)
                .versions(
                        version >= VERSION_WITH_BUILDS ? VersionsCodec.read(in) : Versions.INITIAL)
                .recovery(version >= VERSION_WITH_RECOVERY ? RecoveryCodec.read(in) : Recovery.NONE)
                .imports(imports)
                .access(version >= VERSION_WITH_ACCESS ? AccessCodec.read(in) : Access.EMPTY)
                .build();
    }

    private static boolean hasReservations(VolumeRecord volume) {
        return !volume.reservations().equals(ReservationTable.EMPTY);
    }

    /** The hosts' own mappings; those of groups are read with the groups. */
    private static TreeMap<String, SortedMap<Integer, Mapping>> readMappings(ByteBuf in) {
        TreeMap<String, SortedMap<Integer, Mapping>> mappings = new TreeMap<>();
        for (int i = Fields.readStateCount(in, 4 + MAPPING_BYTES_MIN); i > 0; i--) {
            TreeMap<Integer, Mapping> ofHost = new TreeMap<>();
            String host = "";
            int count = Fields.readStateCount(in, MAPPING_BYTES_MIN);
            for (int j = 0; j < count; j++) {
                Mapping mapping = Fields.readMapping(in);
                if (j > 0 && !mapping.host().equals(host)) {
                    throw new WireFormatException("mappings of two hosts in one list");
                }
                host = mapping.host();
                Fields.putNew(ofHost, mapping.lun(), mapping);
            }
            if (ofHost.isEmpty()) {
                throw new WireFormatException("a host's list of mappings is empty");
            }
            Fields.putNew(mappings, host, Collections.unmodifiableSortedMap(ofHost));
        }
        return mappings;
    }

    private static void writeGroup(ByteBuf out, PgConfig group) {
        Fields.writePg(out, group.id());
        out.writeLong(group.epoch()).writeLong(group.primaryEpoch());
        Fields.writeNode(out, group.primary());
        Fields.writeAll(out, group.members().values(), member -> Fields.writeMember(out, member));
        Fields.writeNode(out, group.preferred());
        Fields.writeNodes(out, group.targets());
        out.writeLong(group.targetsIndex()).writeLong(group.index());
    }

    private static PgConfig readGroup(ByteBuf in) {
        PgId id = Fields.readPg(in);
        long epoch = Wire.readLong(in);
        long primaryEpoch = Wire.readLong(in);
        NodeId primary = Fields.readNode(in);
        TreeMap<NodeId, Member> members =
                Fields.readKeyed(in, MEMBER_BYTES, Fields::readMember, Member::node);
        NodeId preferred = Fields.readNode(in);
        SortedSet<NodeId> targets = Fields.readNodes(in);
        return new PgConfig(
                id,
                epoch,
                primaryEpoch,
                primary,
                members,
                preferred,
                targets,
                Wire.readLong(in),
                Wire.readLong(in));
    }

    private static void writeVolume(ByteBuf out, VolumeRecord volume) {
        out.writeLong(volume.id().value());
        Fields.writeText(out, volume.name());
        out.writeInt(volume.pool())
                .writeLong(volume.bytes())
                .writeInt(volume.chunkBytes())
                .writeInt(volume.logicalBlockBytes())
                .writeInt(volume.base())
                .writeLong(volume.layer());
        Wire.writeUuid(out, volume.identity());
        Fields.writeProcess(out, volume.owner());
        out.writeLong(volume.accessEpoch())
                .writeLong(volume.ownerIndex())
                .writeByte(change(volume));
        ProcessId former = volume.former();
        if (former != null) {
            Fields.writeProcess(out, former);
        }
        out.writeInt(volume.anyHostLun());
    }

    /** How the current owner was appointed. */
    private static int change(VolumeRecord volume) {
        if (volume.former() == null) {
            return CREATED;
        }
        return volume.isHandedOver() ? HANDED_OVER : TAKEN;
    }

    private static VolumeRecord readVolume(ByteBuf in) {
        VolumeId id = Fields.readVolume(in);
        String name = Fields.readText(in);
        int pool = Wire.readInt(in);
        long bytes = Wire.readLong(in);
        int chunkBytes = Wire.readInt(in);
        int logicalBlockBytes = Wire.readInt(in);
        int base = Wire.readInt(in);
        long layer = Wire.readLong(in);
        UUID identity = Wire.readUuid(in);
        ProcessId owner = Fields.readProcess(in);
        long accessEpoch = Wire.readLong(in);
        long ownerIndex = Wire.readLong(in);
        int change = Wire.readByte(in);
        if (change < CREATED || change > HANDED_OVER) {
            throw Fields.unknown("change of owner", change);
        }
        ProcessId former = change == CREATED ? null : Fields.readProcess(in);
        return new VolumeRecord(
                id,
                name,
                pool,
                bytes,
                chunkBytes,
                logicalBlockBytes,
                base,
                new VolumeLayers(
                        layer, ChunkId.FIRST_LAYER, List.of(), Collections.emptySortedMap()),
                identity,
                owner,
                accessEpoch,
                ownerIndex,
                former,
                change == HANDED_OVER,
                Wire.readInt(in),
                ReservationTable.EMPTY,
                VolumeTraits.NONE,
                Optional.empty());
    }
}
