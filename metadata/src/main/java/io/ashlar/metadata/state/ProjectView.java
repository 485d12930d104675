package io.ashlar.metadata.state;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.hosts.HostGroup;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.locks.LockBook;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.model.LazyMap;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.ImportBook;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The control state as one project sees it (ADR 36): its own objects under their local names, and
 * the cluster's nodes, pools and settings. API handlers and the state machine both work on this
 * view, so neither can name an object of another project.
 */
public final class ProjectView {
    private final ControlState state;
    private final String project;
    private final SortedMap<VolumeId, VolumeRecord> volumes;
    private final SortedSet<String> hosts = new TreeSet<>();

    private ProjectView(ControlState state, String project) {
        this.state = state;
        this.project = project;
        if (project.isEmpty()) {
            var own = new TreeMap<>(retained(state.volumes(), (_, volume) -> isOwn(volume.name())));
            own.replaceAll((_, volume) -> volume.withLocalNames());
            volumes = own;
            state.hosts().keySet().stream()
                    .filter(host -> state.projects().ofHost(host).isEmpty())
                    .forEach(hosts::add);
        } else {
            volumes = state.volumeTable().ofProject(project);
            state.projects()
                    .hosts()
                    .forEach((host, its) -> {
                        if (its.equals(project)) {
                            hosts.add(host);
                        }
                    });
        }
    }

    /**
     * @param project empty for the objects that are in none
     */
    public static ControlState of(ControlState state, String project) {
        return new ProjectView(state, project).filtered();
    }

    /** The volume of a job that a project may see and start; empty for the cluster's own jobs. */
    public static Optional<VolumeId> volumeOf(JobKind kind) {
        return switch (kind) {
            case JobKind.Flatten flatten -> Optional.of(flatten.volume());
            case JobKind.MovePool move -> Optional.of(move.volume());
            default -> Optional.empty();
        };
    }

    /** Names every component, so that a new one does not compile until it is filtered here. */
    private ControlState filtered() {
        return new ControlState(
                state.index(),
                state.clusterId(),
                state.nextVolumeId(),
                state.nextPoolId(),
                state.nodes(),
                state.pools(),
                state.placementGroups(),
                volumes,
                ofOwnHosts(state.hosts()),
                retained(state.nqns(), (_, host) -> isOwnHost(host)),
                mappings(),
                hostGroups(),
                new QosSettings(
                        state.qos().pools(),
                        ofOwnVolumes(state.qos().volumes()),
                        state.qos().latencyTargets(),
                        ofOwnVolumes(state.qos().priorities())),
                schedules(),
                state.settings(),
                new JobBoard(
                        state.jobs().nextId(),
                        retained(
                                state.jobs().all(),
                                (_, job) ->
                                        volumeOf(job.kind())
                                                .filter(volumes::containsKey)
                                                .isPresent())),
                administration(),
                state.versions(),
                state.recovery(),
                new ImportBook(
                        ofOwnVolumes(state.imports().running()),
                        ofOwnVolumes(state.imports().origins())),
                Access.EMPTY,
                mappingBook(),
                Projects.EMPTY,
                new BackupBook(
                        Collections.emptySortedMap(),
                        Collections.emptySortedMap(),
                        ofOwnVolumes(state.backups().bases())),
                MirrorBook.of(List.of(), ofOwnVolumes(state.mirrors().byVolume()).values()),
                new SiteBook(state.sites().preferred(), ofOwnHosts(state.sites().hosts())),
                new LockBook(
                        state.locks().clockMillis(),
                        state.locks().settings(),
                        ofOwnVolumes(state.locks().snapshots()),
                        ofOwnVolumes(state.locks().trash()),
                        List.of(),
                        List.of()),
                History.NONE);
    }

    private SortedMap<String, SortedMap<Integer, Mapping>> mappings() {
        SortedMap<String, SortedMap<Integer, Mapping>> own =
                new TreeMap<>(ofOwnHosts(state.mappings()));
        own.replaceAll((_, all) ->
                new LazyMap<>(
                        all.keySet(),
                        lun -> Optional.ofNullable(all.get(lun)).flatMap(this::seen)));
        own.values().removeIf(SortedMap::isEmpty);
        return ControlState.indexedMappings(own).searchedBy(state::hostsWith);
    }

    private Optional<Mapping> seen(Mapping mapping) {
        return volumes.containsKey(mapping.volume()) && isOwn(MappingTarget.of(mapping))
                ? Optional.of(
                        new Mapping(
                                mapping.host(),
                                mapping.volume(),
                                mapping.lun(),
                                mapping.group().map(Projects::localName)))
                : Optional.empty();
    }

    private SortedMap<String, HostGroup> hostGroups() {
        var own = byLocalName(state.hostGroups());
        own.replaceAll((name, group) ->
                new HostGroup(
                        name,
                        ownHosts(group.hosts()),
                        new LazyMap<>(
                                group.volumes().keySet(),
                                lun ->
                                        Optional.ofNullable(group.volumes().get(lun))
                                                .filter(volumes::containsKey))));
        return ControlState.indexedGroups(own)
                .searchedBy(volume ->
                        state.hostGroupsWith(volume).stream()
                                .map(group -> Projects.localName(group.name()))
                                .collect(Collectors.toSet()));
    }

    private SortedMap<String, SnapshotSchedule> schedules() {
        var own = byLocalName(state.schedules());
        own.replaceAll((name, schedule) -> schedule.withName(name));
        return Collections.unmodifiableSortedMap(own);
    }

    private MappingBook mappingBook() {
        MappingBook book = state.mappingBook();
        return new MappingBook(
                ofOwnVolumes(book.modes(), this::seen),
                ownHosts(book.fencedHosts()),
                ofOwnHosts(book.freedLuns()),
                ofOwnVolumes(book.snapshotViews()),
                ofOwnHosts(book.heldLuns()),
                Collections.emptySortedMap());
    }

    private Optional<SortedMap<MappingTarget, MappingBook.Entry>> seen(
            SortedMap<MappingTarget, MappingBook.Entry> modes) {
        var own =
                SortedMaps.withKeys(
                        retained(modes, (target, _) -> isOwn(target)),
                        target -> target.renamed(Projects::localName));
        return own.isEmpty()
                ? Optional.empty()
                : Optional.of(Collections.unmodifiableSortedMap(own));
    }

    /** The audit entries of the project's tokens. */
    private Administration administration() {
        Projects.Project record = state.projects().all().get(project);
        long since = record == null ? Long.MAX_VALUE : record.index();
        List<AuditEntry> audit =
                state.administration().wholeAudit().stream()
                        .filter(entry -> entry.index() >= since && isOwn(entry.token()))
                        .toList();
        return new Administration(
                        audit,
                        Collections.emptySortedMap(),
                        List.of(),
                        state.administration().voters())
                .withFailover(state.administration().failover())
                .withClusterName(state.administration().clusterName());
    }

    private boolean isOwn(String name) {
        return Projects.isIn(name, project);
    }

    private boolean isOwn(MappingTarget target) {
        return switch (target.kind()) {
            case HOST -> state.projects().ofHost(target.name()).equals(project);
            case GROUP -> isOwn(target.name());
            case ANY_HOST -> true;
        };
    }

    private boolean isOwnHost(String host) {
        return hosts.contains(host);
    }

    private SortedSet<String> ownHosts(SortedSet<String> some) {
        var own = new TreeSet<>(some);
        own.retainAll(hosts);
        return Collections.unmodifiableSortedSet(own);
    }

    private <V> SortedMap<VolumeId, V> ofOwnVolumes(SortedMap<VolumeId, V> map) {
        return ofOwnVolumes(map, Optional::of);
    }

    private <V> SortedMap<VolumeId, V> ofOwnVolumes(
            SortedMap<VolumeId, V> map, Function<V, Optional<V>> seen) {
        return restricted(map, volumes.keySet(), seen);
    }

    private <V> SortedMap<String, V> ofOwnHosts(SortedMap<String, V> map) {
        return restricted(map, hosts, Optional::of);
    }

    /**
     * An iteration scans the smaller of the two, so other projects' entries do not add to its cost.
     */
    private static <K, V> SortedMap<K, V> restricted(
            SortedMap<K, V> map, Set<K> keys, Function<V, Optional<V>> seen) {
        return new LazyMap<>(
                map.size() <= keys.size() ? map.keySet() : keys,
                key ->
                        Optional.ofNullable(map.get(key))
                                .filter(_ -> keys.contains(key))
                                .flatMap(seen));
    }

    private <V> SortedMap<String, V> byLocalName(SortedMap<String, V> map) {
        return SortedMaps.withKeys(retained(map, (name, _) -> isOwn(name)), Projects::localName);
    }

    private static <K, V> SortedMap<K, V> retained(SortedMap<K, V> map, BiPredicate<K, V> isKept) {
        SortedMap<K, V> kept = new TreeMap<>();
        map.forEach((key, value) -> {
            if (isKept.test(key, value)) {
                kept.put(key, value);
            }
        });
        return Collections.unmodifiableSortedMap(kept);
    }
}
