package io.ashlar.metadata.state;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.model.MapByVolume;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeLookup;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTable;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The whole control state at one log index. Immutable; the maps are unmodifiable and ordered, so
 * that equal states encode to equal bytes.
 *
 * @param index log index of the last command that is in it, 0 before the first
 * @param clusterId set by the first command, zero before
 * @param nextVolumeId lower ids are never reused @param nextPoolId lower ids are never reused,
 *     since nodes may still have replicas of a deleted pool
 * @param nodes by id
 * @param pools by id
 * @param placementGroups by id
 * @param volumes by id
 * @param hosts by initiator name @param nqns maps each additional NQN to its host
 * @param mappings by host, then LUN: its own, and those of its host groups
 * @param hostGroups by name; {@code mappings} holds for each of their hosts what they map
 * @param qos limits of volumes and pools
 * @param schedules of snapshots, by name
 * @param settings the run-time settings @param jobs open and recent jobs @param administration the
 *     audit log, idempotency keys, mutes and number of voters
 * @param versions the active format version, and the builds of the nodes
 * @param recovery the last one from a lost majority
 * @param imports running imports, and the origins of imported snapshots
 * @param access API tokens and the keys of nodes
 * @param mappingBook the modes of mappings, and fenced hosts
 * @param projects with their quotas and hosts
 * @param backups repositories, policies, and the external bases of volumes
 * @param mirrors and their peers
 * @param sites the preferred site, and those of hosts
 * @param history identifies the commands that led to this state
 */
@RecordBuilder
public record ControlState(
        long index,
        UUID clusterId,
        long nextVolumeId,
        int nextPoolId,
        SortedMap<NodeId, NodeRecord> nodes,
        SortedMap<Integer, Pool> pools,
        SortedMap<PgId, PgConfig> placementGroups,
        SortedMap<VolumeId, VolumeRecord> volumes,
        SortedMap<String, HostRecord> hosts,
        SortedMap<String, String> nqns,
        SortedMap<String, SortedMap<Integer, Mapping>> mappings,
        SortedMap<String, HostGroup> hostGroups,
        QosSettings qos,
        SortedMap<String, SnapshotSchedule> schedules,
        ClusterSettings settings,
        JobBoard jobs,
        Administration administration,
        Versions versions,
        Recovery recovery,
        ImportBook imports,
        Access access,
        MappingBook mappingBook,
        Projects projects,
        BackupBook backups,
        MirrorBook mirrors,
        SiteBook sites,
        LockBook locks,
        History history)
        implements VolumeLookup, ControlStateBuilder.With {
    private static final UUID NO_CLUSTER = new UUID(0, 0);
    private static final ControlState INITIAL =
            new ControlState(
                    0,
                    NO_CLUSTER,
                    1,
                    1,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    QosSettings.EMPTY,
                    Collections.emptySortedMap(),
                    ClusterSettings.VERSION_1,
                    JobBoard.EMPTY,
                    Administration.EMPTY,
                    Versions.INITIAL,
                    Recovery.NONE,
                    ImportBook.EMPTY,
                    Access.EMPTY,
                    MappingBook.EMPTY,
                    Projects.EMPTY,
                    BackupBook.EMPTY,
                    MirrorBook.EMPTY,
                    SiteBook.EMPTY,
                    LockBook.EMPTY,
                    History.NONE);

    public ControlState {
        volumes = VolumeTable.of(volumes);
        mappings = indexedMappings(mappings);
        hostGroups = indexedGroups(hostGroups);
    }

    static MapByVolume<String, SortedMap<Integer, Mapping>> indexedMappings(
            SortedMap<String, SortedMap<Integer, Mapping>> mappings) {
        return MapByVolume.of(
                mappings,
                ofHost ->
                        ofHost.values().stream().map(Mapping::volume).collect(Collectors.toSet()));
    }

    static MapByVolume<String, HostGroup> indexedGroups(SortedMap<String, HostGroup> groups) {
        return MapByVolume.of(groups, group -> new HashSet<>(group.volumes().values()));
    }

    /** The state before the first command: no cluster yet, nothing in it. */
    public static ControlState initial() {
        return INITIAL;
    }

    /** {@link #volumes}, with its indexes. */
    public VolumeTable volumeTable() {
        return VolumeTable.of(volumes);
    }

    /** The hosts that have a mapping of the volume, their own or through a group. */
    public SortedSet<String> hostsWith(VolumeId volume) {
        return indexedMappings(mappings).keysOf(volume);
    }

    /** The host groups that have a mapping of the volume. */
    public List<HostGroup> hostGroupsWith(VolumeId volume) {
        return indexedGroups(hostGroups).keysOf(volume).stream()
                .map(name -> Objects.requireNonNull(hostGroups.get(name)))
                .toList();
    }

    /** The volume and those that have a span of it, by id. */
    public Collection<VolumeRecord> withDependents(VolumeId volume) {
        SortedMap<VolumeId, VolumeRecord> all = new TreeMap<>();
        Optional.ofNullable(volumes.get(volume)).ifPresent(own -> all.put(volume, own));
        volumeTable().dependentsOf(volume).forEach(each -> all.put(each.id(), each));
        return all.values();
    }

    /** The volume of that name that is in use; names in the trash are free. */
    public Optional<VolumeRecord> volumeNamed(String name) {
        return volumeTable().named(name);
    }

    /**
     * The layer lists of all readers of any of a volume's layers: the volume, its snapshots, and
     * its clones with their snapshots. Newest layers first.
     */
    public List<List<LayerSpan>> readersOf(VolumeId volume) {
        List<List<LayerSpan>> readers = new ArrayList<>();
        for (VolumeRecord each : withDependents(volume)) {
            addIfReads(readers, each.layers().layers(each.id()), volume);
            for (SnapshotRecord snapshot : each.layers().readable()) {
                addIfReads(readers, snapshot.layers(each.id()), volume);
            }
        }
        return readers;
    }

    private static void addIfReads(
            List<List<LayerSpan>> readers, List<LayerSpan> layers, VolumeId volume) {
        if (layers.stream().anyMatch(span -> span.volume().equals(volume))) {
            readers.add(layers);
        }
    }

    /**
     * Other volumes that depend on this one, directly or through their snapshots.
     *
     * @param layer the newest layer that they depend on, or 0 for any
     */
    public List<VolumeRecord> clonesOf(VolumeId volume, long layer) {
        return volumeTable().dependentsOf(volume).stream()
                .filter(other -> !other.id().equals(volume))
                .filter(other ->
                        dependsOn(other.layers().below(), volume, layer)
                                || other.layers().snapshots().values().stream()
                                        .anyMatch(s -> dependsOn(s.below(), volume, layer)))
                .toList();
    }

    public static boolean dependsOn(List<LayerSpan> below, VolumeId volume, long layer) {
        for (LayerSpan span : below) {
            if (span.volume().equals(volume) && (layer == 0 || span.last() == layer)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isIncomplete(VolumeId volume) {
        return imports.running().containsKey(volume)
                || backups.bases().containsKey(volume)
                || mirrors.isStandby(volume);
    }

    /** Whether no host may see a volume, whatever its mappings. */
    public boolean isOffline(VolumeId volume) {
        return recovery.holds(volume) || mirrors.isStandby(volume);
    }

    public Optional<Pool> poolNamed(String name) {
        return pools.values().stream().filter(p -> p.name().equals(name)).findFirst();
    }

    /** Whether the pool existed and was deleted. */
    public boolean isPoolDeleted(int pool) {
        return pool < nextPoolId && !pools.containsKey(pool);
    }

    /** Whether the cluster has got its identity. */
    public boolean isInitialized() {
        return !clusterId.equals(NO_CLUSTER);
    }

    /** Whether the first pool was created, which happens once all first voters have registered. */
    public boolean isFounded() {
        return nextPoolId > 1;
    }

    /** Whether this very process is its node's newest one. */
    public boolean isRegistered(ProcessId process) {
        NodeRecord node = nodes.get(process.node());
        return node != null && node.incarnation() == process.incarnation();
    }

    public ControlState at(long newIndex) {
        if (newIndex == index) {
            return this;
        }
        return withIndex(newIndex);
    }

    public ControlState withNode(NodeRecord node) {
        return withNodes(SortedMaps.with(nodes, node.id(), node));
    }

    /**
     * Of the nodes that have registered, have joined or were removed; 0 without any. A new node
     * takes a higher id, because its peers and the Raft log may still have a removed one's address.
     */
    public int highestNodeId() {
        int highest = history.highestRemovedId();
        for (NodeId node : nodes.keySet()) {
            highest = Math.max(highest, node.value());
        }
        for (NodeId node : access.nodeKeys().keySet()) {
            highest = Math.max(highest, node.value());
        }
        return highest;
    }

    public ControlState withoutNode(NodeId node) {
        TreeMap<NodeId, NodeRecord> left = new TreeMap<>(nodes);
        left.remove(node);
        return with().nodes(Collections.unmodifiableSortedMap(left))
                .access(access.withoutNode(node))
                .versions(versions.withoutNode(node))
                .history(history.withDiverged(node, false))
                .build();
    }

    /** A pool's groups, in the order of their indexes. */
    public Collection<PgConfig> groupsOf(int pool) {
        return placementGroups.subMap(new PgId(pool, 0), new PgId(pool + 1, 0)).values();
    }

    public GroupDamage damageOf(PgId group) {
        Pool pool = pools.get(group.pool());
        return pool == null ? GroupDamage.NONE : pool.damage().of(group);
    }

    public ControlState withPool(Pool pool, Collection<PgConfig> groups) {
        TreeMap<PgId, PgConfig> all = new TreeMap<>(placementGroups);
        groups.forEach(group -> all.put(group.id(), group));
        return with().nextPoolId(Math.max(nextPoolId, pool.id() + 1))
                .pools(SortedMaps.with(pools, pool.id(), pool))
                .placementGroups(Collections.unmodifiableSortedMap(all))
                .build();
    }

    public ControlState withoutPool(int pool) {
        TreeMap<Integer, Pool> left = new TreeMap<>(pools);
        left.remove(pool);
        TreeMap<PgId, PgConfig> groups = new TreeMap<>(placementGroups);
        groups.keySet().removeIf(group -> group.pool() == pool);
        return with().pools(Collections.unmodifiableSortedMap(left))
                .placementGroups(Collections.unmodifiableSortedMap(groups))
                .qos(qos.withPool(pool, QosLimits.NONE).withLatencyTarget(pool, 0))
                .build();
    }

    public ControlState withGroup(PgConfig group) {
        return withPlacementGroups(SortedMaps.with(placementGroups, group.id(), group));
    }

    public Timeline timeline() {
        return new Timeline(history.segments(), index);
    }

    /**
     * Records the Raft term of the last command.
     *
     * @param hash of that command's log entry
     */
    public ControlState inTerm(long term, LongSupplier hash) {
        return history.isIn(term)
                ? this
                : withHistory(history.beginning(term, index, hash.getAsLong()));
    }

    public ControlState withVolume(VolumeRecord volume) {
        return with().nextVolumeId(Math.max(nextVolumeId, volume.id().value() + 1))
                .volumes(volumeTable().with(volume.id(), volume))
                .build();
    }

    /** Replaces the records of existing volumes. */
    public ControlState withVolumes(Collection<VolumeRecord> changed) {
        VolumeTable all = volumeTable();
        for (VolumeRecord volume : changed) {
            if (all.containsKey(volume.id())) {
                all = all.with(volume.id(), volume);
            }
        }
        return withVolumes(all);
    }

    public ControlState withoutVolume(VolumeId volume) {
        VolumeTable left = volumeTable().with(volume, null);
        for (VolumeRecord each : left.dependentsOf(volume)) {
            left = left.with(each.id(), each.withLayers(each.layers().afterLossOf(volume)));
        }
        return with().volumes(left)
                .imports(imports.without(volume))
                .build()
                .withoutSettingsOf(volume);
    }

    /**
     * A copy in which the volume has no QoS limits and no base, and is in no schedule or policy.
     */
    public ControlState withoutSettingsOf(VolumeId volume) {
        return with().qos(qos.with(volume, QosLimits.NONE).with(volume, VolumePriority.DEFAULT))
                .schedules(schedulesWithout(volume))
                .backups(backups.without(volume))
                .build();
    }

    private SortedMap<String, SnapshotSchedule> schedulesWithout(VolumeId volume) {
        SortedMap<String, SnapshotSchedule> all = schedules;
        for (SnapshotSchedule schedule : schedules.values()) {
            if (schedule.volumes().contains(volume)) {
                all = SortedMaps.with(all, schedule.name(), schedule.without(volume));
            }
        }
        return all;
    }

    public ControlState withHost(HostRecord host) {
        return withHosts(SortedMaps.with(hosts, host.name(), host));
    }

    public ControlState withoutHost(String host) {
        TreeMap<String, String> others = new TreeMap<>(nqns);
        others.values().removeIf(host::equals);
        return withHosts(SortedMaps.without(hosts, host))
                .withNqns(others)
                .withSites(sites.withHost(host, ""));
    }

    @Override
    public ControlState withNqns(SortedMap<String, String> others) {
        return with().nqns(Collections.unmodifiableSortedMap(others)).build();
    }

    /** Resolves an NQN to its host's name; any other name is returned unchanged. */
    public String knownName(String host) {
        return nqns.getOrDefault(host, host);
    }

    /** A host's mappings; see {@link #knownName}. */
    public SortedMap<Integer, Mapping> mappingsOf(String host) {
        return mappings.getOrDefault(knownName(host), Collections.emptySortedMap());
    }

    /** An empty {@code ofHost} takes the host out of the map, so that equal states stay equal. */
    public ControlState withMappings(String host, SortedMap<Integer, Mapping> ofHost) {
        return withHostGroups(hostGroups, Map.of(host, ofHost));
    }

    /**
     * A copy with other host groups, and new mappings for some hosts.
     *
     * @param changed by host; an empty map removes all of its mappings
     */
    public ControlState withHostGroups(
            SortedMap<String, HostGroup> groups, Map<String, SortedMap<Integer, Mapping>> changed) {
        var all = indexedMappings(mappings);
        for (var each : changed.entrySet()) {
            SortedMap<Integer, Mapping> ofHost = each.getValue();
            all =
                    all.with(
                            each.getKey(),
                            ofHost.isEmpty() ? null : Collections.unmodifiableSortedMap(ofHost));
        }
        var allGroups = indexedGroups(hostGroups);
        for (String name : SortedMaps.changedKeys(hostGroups, groups)) {
            allGroups = allGroups.with(name, groups.get(name));
        }
        return with().mappings(all).hostGroups(allGroups).build();
    }

    /** A copy that never assigns ids below these. */
    public ControlState withNextIds(long volume, int pool) {
        return with().nextVolumeId(Math.max(nextVolumeId, volume))
                .nextPoolId(Math.max(nextPoolId, pool))
                .build();
    }

    /** All nodes but the witnesses, by id. */
    public List<NodeRecord> servers() {
        return nodes.values().stream().filter(node -> !node.isWitness()).toList();
    }

    public boolean isWitness(NodeId id) {
        NodeRecord node = nodes.get(id);
        return node != null && node.isWitness();
    }

    /** Empty if the node is in none, or unknown. */
    public String siteOf(NodeId id) {
        NodeRecord node = nodes.get(id);
        return node == null ? "" : node.site();
    }

    /** A volume as messages name it. */
    public String nameOf(VolumeId id) {
        VolumeRecord volume = volumes.get(id);
        return volume == null ? id.toString() : "volume " + volume.name();
    }

    /** Empty if the volume is in no project, or does not exist. */
    public String projectOf(VolumeId id) {
        VolumeRecord volume = volumes.get(id);
        return volume == null ? "" : volume.project();
    }

    /** A volume that is known to exist. */
    public VolumeRecord volume(VolumeId id) {
        return Objects.requireNonNull(volumes().get(id), "a volume");
    }

    /** The mappings of a host, by exactly this name. */
    public SortedMap<Integer, Mapping> ownMappings(String host) {
        return mappings.getOrDefault(host, Collections.emptySortedMap());
    }

    /**
     * Whether an initiator port may access the volume: during an import only that import may, and
     * an ended import never may. Hosts may access a mirrored volume only on its source.
     */
    public boolean permits(VolumeId volume, String initiatorPort) {
        ImportRecord running = imports().running().get(volume);
        return running == null
                ? !ImportRecord.isImport(initiatorPort) && !mirrors().isStandby(volume)
                : initiatorPort.equals(running.host());
    }
}
