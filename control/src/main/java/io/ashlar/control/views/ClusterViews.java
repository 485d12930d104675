package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Health;
import io.ashlar.common.DeviceId;
import io.ashlar.common.Naa;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.planning.Obstacle;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds API objects from one control state and the nodes' reports. One instance per request. */
public final class ClusterViews {
    public static final String REPLICATED = "replicated";

    private final ControlState state;
    private final Map<NodeId, Schemas.Local> answers;
    private final Set<NodeId> voters;
    private final HealthRules health;
    private final StalledFills stalledFills;
    private final Map<Integer, GroupSpread> spreads = new HashMap<>();

    /** Lazy indexes, so that a list does not scan all mappings for each item. */
    private @Nullable Map<String, List<Schemas.Mapping>> mappingsByVolume;

    private @Nullable Map<String, List<Schemas.Mapping>> mappingsByHost;

    /**
     * @param voters the nodes that vote in the control plane
     * @param heard see {@link HealthRules}
     */
    public ClusterViews(
            ControlState state,
            Map<NodeId, Schemas.Local> answers,
            Set<NodeId> voters,
            Set<NodeId> heard) {
        this.state = state;
        this.voters = voters;
        this.answers = answers;
        this.health = new HealthRules(state, answers, heard);
        this.stalledFills = new StalledFills(answers.values());
    }

    public List<Schemas.Node> nodes() {
        return state.nodes().values().stream().map(this::node).toList();
    }

    public Schemas.Node node(NodeRecord node) {
        Schemas.Local answer = answers.get(node.id());
        boolean up = health.isUp(node);
        int primaries = 0;
        int replicas = 0;
        int planned = 0;
        int leaving = 0;
        for (PgConfig group : state.placementGroups().values()) {
            primaries += group.primary().equals(node.id()) ? 1 : 0;
            boolean holds = group.members().containsKey(node.id());
            boolean ought = group.targets().contains(node.id());
            replicas += holds ? 1 : 0;
            planned += ought ? 1 : 0;
            leaving += holds && !ought ? 1 : 0;
        }
        long volumes =
                state.volumes().values().stream()
                        .filter(v -> v.owner().node().equals(node.id()))
                        .count();
        NodeRecord.Addresses a = node.addresses();
        List<Schemas.Device> devices =
                up && answer != null
                        ? answer.devices()
                        : node.devices().stream().map(d -> unknown(node, d)).toList();
        return new Schemas.Node(
                node.id().value(),
                up,
                up && (answer == null || health.isFit(node)),
                up && answer != null && answer.leader(),
                HealthRules.hex(node.incarnation()),
                node.failureDomain(),
                node.weight(),
                voters.contains(node.id())
                        && (answer == null || !Boolean.FALSE.equals(answer.canVote())),
                node.adminState().name(),
                node.settings().heir().map(NodeId::value).orElse(null),
                new Schemas.Addresses(
                        a.iscsi(),
                        a.data(),
                        a.liveness(),
                        a.raft(),
                        a.api(),
                        a.nvme().isEmpty() ? null : a.nvme(),
                        a.iscsiPortals(),
                        a.nvmePortals(),
                        a.nvmeRdmaPortals()),
                primaries,
                replicas,
                (int) volumes,
                planned,
                leaving,
                obstacle(node),
                devices,
                up && answer != null ? answer.links() : null,
                UpgradeViews.build(state, node.id()),
                CodingViews.anyPool(state, coding -> coding.holdsOn(node.id())),
                flag(node.isWitness()),
                LayoutViews.site(node.site()),
                maintenanceUntil(node));
    }

    /** Null unless the node is in maintenance. */
    public static @Nullable String maintenanceUntil(NodeRecord node) {
        return node.settings()
                .maintenance()
                .map(each -> Timestamps.of(each.untilMillis()))
                .orElse(null);
    }

    private @Nullable String obstacle(NodeRecord node) {
        String obstacle =
                node.adminState() == AdminState.DRAINING
                        ? Obstacle.of(state, node.id(), health::isUp)
                        : null;
        return obstacle == null ? null : obstacle + ", or uncordon this one";
    }

    private static Schemas.Device unknown(NodeRecord node, DeviceId id) {
        return Schemas.Device.builder()
                .id(id.value())
                .deviceClass(LayoutViews.classOf(node, id))
                .build();
    }

    public List<Schemas.Job> openJobs() {
        return state.jobs().open().map(job -> stalledFills.noted(JobViews.of(state, job))).toList();
    }

    public List<Schemas.Pool> pools() {
        return state.pools().values().stream().map(this::pool).toList();
    }

    private Schemas.Pool pool(Pool pool) {
        return new Schemas.Pool(
                pool.id(),
                pool.name(),
                pool.pgCount(),
                pool.replicas(),
                pool.inSyncMin(),
                pool.inSyncMinWanted() > pool.inSyncMin() ? pool.inSyncMinWanted() : null,
                pool.compression().text(),
                (int) listedVolumes().filter(v -> v.pool() == pool.id()).count(),
                qosIfAny(state.qos().ofPool(pool.id())),
                CodingViews.of(pool.coding()),
                LayoutViews.of(state, pool),
                state.qos().latencyTargets().get(pool.id()));
    }

    public List<Schemas.Group> groupList() {
        return state.placementGroups().values().stream()
                .map(group -> {
                    HealthRules.Verdict verdict = health.of(group);
                    return new Schemas.Group(
                            group.id().toString(),
                            verdict.health(),
                            verdict.reason(),
                            group.epoch(),
                            group.primary().value(),
                            group.members().keySet().stream().map(NodeId::value).toList(),
                            group.targets().stream().map(NodeId::value).toList());
                })
                .toList();
    }

    public Schemas.Groups groups() {
        return count(state.placementGroups().values());
    }

    public SortedMap<String, Schemas.Groups> groupsByPool() {
        SortedMap<String, Schemas.Groups> counts = new TreeMap<>();
        for (Pool pool : state.pools().values()) {
            counts.put(pool.name(), count(state.groupsOf(pool.id())));
        }
        return counts;
    }

    private Schemas.Groups count(Collection<PgConfig> groups) {
        int[] counts = new int[Health.values().length];
        SortedMap<String, Integer> reasons = new TreeMap<>();
        for (PgConfig group : groups) {
            HealthRules.Verdict verdict = health.of(group);
            counts[verdict.health().ordinal()]++;
            if (verdict.reason() != null) {
                reasons.merge(verdict.reason(), 1, Integer::sum);
            }
        }
        return new Schemas.Groups(groups.size(), counts[0], counts[1], counts[2], reasons);
    }

    public Schemas.Space space() {
        long capacity = 0;
        long used = 0;
        for (Schemas.Local answer : answers.values()) {
            for (Schemas.Device device : answer.devices()) {
                capacity += device.capacityBytes() == null ? 0 : device.capacityBytes();
                used += device.usedBytes() == null ? 0 : device.usedBytes();
            }
        }
        return new Schemas.Space(capacity, used);
    }

    public List<Schemas.Volume> volumes() {
        return listedVolumes().map(v -> volume(v, null)).toList();
    }

    /**
     * @param refused see {@link Schemas.Volume}
     */
    public Schemas.Volume volume(VolumeRecord volume, @Nullable Long refused) {
        Pool pool = state.pools().get(volume.pool());
        GroupSpread.OfVolume spread =
                pool == null
                        ? new GroupSpread.OfVolume(new TreeMap<>(), Health.HEALTHY)
                        : spreads.computeIfAbsent(
                                        pool.id(), _ -> new GroupSpread(state, pool, health))
                                .of(volume);
        return new Schemas.Volume(
                volume.id().value(),
                volume.name(),
                pool == null ? "" : pool.name(),
                volume.bytes(),
                volume.chunkBytes(),
                volume.logicalBlockBytes(),
                volume.identity(),
                stalledFills.problemOf(volume.name()).isPresent()
                        ? Health.UNAVAILABLE
                        : spread.health(),
                volume.owner().node().value(),
                volume.accessEpoch(),
                volume.anyHostLun() < 0 ? null : volume.anyHostLun(),
                flag(state.mappingBook().modeOf(volume.id(), MappingTarget.ANY_HOST).isReadOnly()),
                mappingsByVolume().getOrDefault(volume.name(), List.of()),
                volume.chunkCount(),
                spread.primaries(),
                refused,
                ReservationViews.of(volume.reservations()),
                volume.traits().labels(),
                qosIfAny(state.qos().of(volume.id())),
                imported(volume),
                standbyOf(volume),
                volume.key().isPresent() ? true : null,
                volume.traits().durability() == Durability.REPLICATED ? REPLICATED : null,
                ReservationViews.protector(volume.reservations().protection()),
                null,
                volume.traits().origin().orElse(null),
                HexFormat.of().formatHex(Naa.of(volume.identity())),
                state.qos().priorities().containsKey(volume.id())
                        ? priority(state.qos().priorityOf(volume.id()))
                        : null,
                null);
    }

    public static Schemas.Priority priority(VolumePriority priority) {
        return new Schemas.Priority(
                priority.weight(), priority.reservedIops() == 0 ? null : priority.reservedIops());
    }

    /** Neither in the trash nor the view of a snapshot. */
    private Stream<VolumeRecord> listedVolumes() {
        return state.volumes().values().stream()
                .filter(v ->
                        !v.isTrashed() && !state.mappingBook().snapshotViews().containsKey(v.id()));
    }

    private @Nullable String standbyOf(VolumeRecord volume) {
        Mirror mirror = state.mirrors().byVolume().get(volume.id());
        return mirror == null || mirror.role() == Mirror.Role.SOURCE ? null : mirror.name();
    }

    private @Nullable Long imported(VolumeRecord volume) {
        ImportRecord running = state.imports().running().get(volume.id());
        return running == null || standbyOf(volume) != null
                ? null
                : running.isChecked() ? running.position() : 0;
    }

    public List<Schemas.Mapping> mappings() {
        return state.mappings().values().stream()
                .flatMap(ofHost -> ofHost.values().stream())
                .map(this::mapping)
                .toList();
    }

    private Schemas.Mapping mapping(Mapping mapping) {
        MappingMode mode = state.mappingBook().modeOf(mapping.volume(), MappingTarget.of(mapping));
        return new Schemas.Mapping(
                mapping.host(),
                Lookup.nameOf(state, mapping.volume()),
                mapping.lun(),
                mapping.group().orElse(null),
                flag(mode.isReadOnly()),
                flag(mode.isExclusive()));
    }

    /** The cluster's name; null if it has none. */
    public static @Nullable String nameOf(ControlState state) {
        String name = state.administration().clusterName();
        return name.isEmpty() ? null : name;
    }

    /** A flag that is absent from the JSON unless it is set. */
    public static @Nullable Boolean flag(boolean isSet) {
        return isSet ? true : null;
    }

    private Map<String, List<Schemas.Mapping>> mappingsByVolume() {
        if (mappingsByVolume == null) {
            mappingsByVolume =
                    mappings().stream().collect(Collectors.groupingBy(Schemas.Mapping::volume));
        }
        return mappingsByVolume;
    }

    private Map<String, List<Schemas.Mapping>> mappingsByHost() {
        if (mappingsByHost == null) {
            mappingsByHost =
                    mappings().stream().collect(Collectors.groupingBy(Schemas.Mapping::host));
        }
        return mappingsByHost;
    }

    public List<Schemas.HostGroup> hostGroups() {
        return state.hostGroups().values().stream().map(this::hostGroup).toList();
    }

    public Schemas.HostGroup hostGroup(HostGroup group) {
        List<Schemas.GroupMapping> mappings = new ArrayList<>();
        group.volumes()
                .forEach((lun, volume) -> {
                    MappingMode mode =
                            state.mappingBook().modeOf(volume, MappingTarget.group(group.name()));
                    mappings.add(
                            new Schemas.GroupMapping(
                                    Lookup.nameOf(state, volume),
                                    lun,
                                    flag(mode.isReadOnly()),
                                    flag(mode.isExclusive())));
                });
        return new Schemas.HostGroup(group.name(), List.copyOf(group.hosts()), mappings, null);
    }

    public List<Schemas.Host> hosts() {
        return state.hosts().keySet().stream().map(this::host).toList();
    }

    private static Schemas.Chap chap(boolean isSet, boolean isMutual) {
        return !isSet ? Schemas.Chap.NONE : isMutual ? Schemas.Chap.MUTUAL : Schemas.Chap.ONE_WAY;
    }

    public Schemas.Host host(String name) {
        HostRecord host = state.hosts().get(name);
        SealedNvmeKeys keys = host == null ? SealedNvmeKeys.NONE : host.nvme();
        return new Schemas.Host(
                name,
                host == null ? Schemas.Chap.NONE : chap(host.hasSecrets(), host.isMutual()),
                mappingsByHost().getOrDefault(name, List.of()),
                state.nqns().entrySet().stream()
                        .filter(nqn -> nqn.getValue().equals(name))
                        .map(Map.Entry::getKey)
                        .toList(),
                chap(keys.host().isPresent(), keys.controller().isPresent()),
                keys.tls().isPresent(),
                flag(state.mappingBook().fencedHosts().contains(name)),
                state.projects().hosts().get(name),
                LayoutViews.site(Topology.siteOfHost(state, name)));
    }

    /** Views that need no health data, and so query no nodes. */
    public static ClusterViews plain(ControlState state) {
        return new ClusterViews(state, Map.of(), Set.of(), Set.of());
    }

    /** Null if nothing is limited. */
    public static Schemas.@Nullable Qos qosIfAny(QosLimits limits) {
        return limits.isNone() ? null : qos(limits);
    }

    public static Schemas.Qos qos(QosLimits limits) {
        return new Schemas.Qos(
                limits.iops() == 0 ? null : limits.iops(),
                limits.bytesPerSecond() == 0 ? null : limits.bytesPerSecond(),
                limits.burstSeconds() == 0 ? null : limits.burstSeconds());
    }
}
