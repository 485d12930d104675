package io.ashlar.metadata.state;

import io.ashlar.common.VolumeId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * The control state as one project sees it (ADR 36): its own objects under their local names, and
 * the cluster's nodes, pools and settings. API handlers and the state machine both work on this
 * view, so neither can name an object of another project.
 */
public final class ProjectView {
    private final ControlState state;
    private final String project;
    private final SortedMap<VolumeId, VolumeRecord> volumes;

    private ProjectView(ControlState state, String project) {
        this.state = state;
        this.project = project;
        this.volumes = retained(state.volumes(), (_, volume) -> isOwn(volume.name()));
    }

    /**
     * @param project empty for the objects that are in none
     */
    public static ControlState of(ControlState state, String project) {
        return Renaming.apply(new ProjectView(state, project).filtered(), Projects::localName);
    }

    /**
     * The whole state, with local names for the project's objects and qualified names for all
     * others.
     */
    public static ControlState localized(ControlState state, String project) {
        return Renaming.apply(state, name -> exchanged(name, project, ""));
    }

    /** The inverse of {@link #localized}. Objects that were created in between join the project. */
    public static ControlState qualified(ControlState localized, String project) {
        return Renaming.apply(localized, name -> exchanged(name, "", project));
    }

    /** Strips one qualifier, and gives the other to the names that had none. */
    private static String exchanged(String name, String stripped, String added) {
        String local = Projects.localName(name);
        if (local.length() == name.length()) {
            return Projects.qualified(added, name);
        }
        return Projects.projectOf(name).equals(stripped) ? local : name;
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
                retained(state.hosts(), (host, _) -> isOwnHost(host)),
                retained(state.nqns(), (_, host) -> isOwnHost(host)),
                mappings(),
                hostGroups(),
                new QosSettings(state.qos().pools(), ofOwnVolumes(state.qos().volumes())),
                retained(state.schedules(), (name, _) -> isOwn(name)),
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
                MirrorBook.of(List.of(), ofOwnVolumes(state.mirrors().byVolume()).values()));
    }

    private SortedMap<String, SortedMap<Integer, Mapping>> mappings() {
        var own = new TreeMap<>(retained(state.mappings(), (host, _) -> isOwnHost(host)));
        own.replaceAll((_, ofHost) ->
                retained(
                        ofHost,
                        (_, mapping) ->
                                volumes.containsKey(mapping.volume())
                                        && isOwn(MappingTarget.of(mapping))));
        return retained(own, (_, ofHost) -> !ofHost.isEmpty());
    }

    private SortedMap<String, HostGroup> hostGroups() {
        var own = new TreeMap<>(retained(state.hostGroups(), (name, _) -> isOwn(name)));
        own.replaceAll((name, group) ->
                new HostGroup(
                        name,
                        ownHosts(group.hosts()),
                        retained(group.volumes(), (_, volume) -> volumes.containsKey(volume))));
        return own;
    }

    private MappingBook mappingBook() {
        MappingBook book = state.mappingBook();
        var modes = new TreeMap<>(ofOwnVolumes(book.modes()));
        modes.replaceAll((_, ofVolume) -> retained(ofVolume, (target, _) -> isOwn(target)));
        return new MappingBook(
                retained(modes, (_, ofVolume) -> !ofVolume.isEmpty()),
                ownHosts(book.fencedHosts()),
                retained(
                        book.freedLuns(),
                        (host, _) -> state.hosts().containsKey(host) && isOwnHost(host)),
                ofOwnVolumes(book.snapshotViews()));
    }

    /** The audit entries of the project's tokens. */
    private Administration administration() {
        Projects.Project record = state.projects().all().get(project);
        long since = record == null ? Long.MAX_VALUE : record.index();
        List<AuditEntry> audit =
                state.administration().audit().stream()
                        .filter(entry -> entry.index() >= since && isOwn(entry.token()))
                        .toList();
        return new Administration(
                audit, Collections.emptySortedMap(), List.of(), state.administration().voters());
    }

    private boolean isOwn(String name) {
        return Projects.projectOf(name).equals(project);
    }

    private boolean isOwn(MappingTarget target) {
        return switch (target.kind()) {
            case HOST -> isOwnHost(target.name());
            case GROUP -> isOwn(target.name());
            case ANY_HOST -> true;
        };
    }

    private boolean isOwnHost(String host) {
        return state.projects().ofHost(host).equals(project);
    }

    private SortedSet<String> ownHosts(SortedSet<String> hosts) {
        var own = new TreeSet<>(hosts);
        own.removeIf(host -> !isOwnHost(host));
        return Collections.unmodifiableSortedSet(own);
    }

    private <V> SortedMap<VolumeId, V> ofOwnVolumes(SortedMap<VolumeId, V> map) {
        return retained(map, (volume, _) -> volumes.containsKey(volume));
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
