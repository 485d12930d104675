package io.ashlar.metadata.projects.rules;

import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** The collections of the control state that {@link Shares} bounds, and how each is counted. */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum BoundedCollection {
    VOLUMES(
            "volumes, including deleted ones and mapped snapshots",
            Limits.VOLUMES_MAX,
            "delete some, and purge the trash",
            Sum.VOLUMES),
    SNAPSHOTS("snapshots", Limits.SNAPSHOTS_MAX, "delete some", Sum.SNAPSHOTS),
    COPY_POINTS("copy tokens", Limits.COPY_POINTS_MAX, "wait some minutes", Sum.COPY_POINTS),
    REGISTRATIONS(
            "registrations for reservations",
            Limits.REGISTRATIONS_MAX,
            "clear some",
            Sum.REGISTRATIONS),
    VOLUME_DETAILS(
            "bytes of labels and clone chains",
            Limits.VOLUME_DETAIL_BYTES_MAX,
            "remove labels, delete snapshots, or flatten clones",
            Sum.DETAIL_BYTES),
    HOSTS(
            "hosts",
            Limits.HOSTS_MAX,
            "delete some",
            (before, after) -> after.hosts().size() > before.hosts().size(),
            (state, add) ->
                    state.hosts()
                            .keySet()
                            .forEach(host -> add.accept(state.projects().ofHost(host), 1))),
    NQNS(
            "additional NQNs",
            Limits.NQNS_MAX,
            "remove some",
            (before, after) -> after.nqns().size() > before.nqns().size(),
            (state, add) ->
                    state.nqns()
                            .values()
                            .forEach(host -> add.accept(state.projects().ofHost(host), 1))),
    MAPPINGS(
            "mappings",
            Limits.MAPPINGS_MAX,
            "unmap some volumes, or purge the trash",
            replaced(ControlState::mappings).or(replaced(ControlState::hostGroups)),
            BoundedCollection::countMappings),
    HOST_GROUPS(
            "host groups",
            Limits.HOST_GROUPS_MAX,
            "delete some",
            (before, after) -> after.hostGroups().size() > before.hostGroups().size(),
            (state, add) ->
                    state.hostGroups()
                            .keySet()
                            .forEach(name -> add.accept(Projects.projectOf(name), 1))),
    HOST_GROUP_MEMBERS(
            "members of host groups",
            Limits.HOST_GROUP_MEMBERS_MAX,
            "remove some",
            replaced(ControlState::hostGroups),
            (state, add) ->
                    state.hostGroups()
                            .forEach((name, group) ->
                                    add.accept(Projects.projectOf(name), group.hosts().size()))),
    SCHEDULES(
            "schedules",
            Limits.SCHEDULES_MAX,
            "delete some",
            (before, after) -> after.schedules().size() > before.schedules().size(),
            (state, add) ->
                    state.schedules()
                            .keySet()
                            .forEach(name -> add.accept(Projects.projectOf(name), 1))),
    SCHEDULED_VOLUMES(
            "volumes in schedules",
            Limits.SCHEDULED_VOLUMES_MAX,
            "take some out",
            replaced(ControlState::schedules),
            (state, add) ->
                    state.schedules()
                            .forEach((name, schedule) ->
                                    add.accept(
                                            Projects.projectOf(name), schedule.volumes().size()))),
    EXTERNAL_BASES(
            "volumes that are being restored or imported",
            Limits.EXTERNAL_BASES_MAX,
            "wait for their jobs",
            (before, after) -> after.backups().bases().size() > before.backups().bases().size(),
            (state, add) ->
                    state.backups()
                            .bases()
                            .keySet()
                            .forEach(volume -> add.accept(state.projectOf(volume), 1))),
    /**
     * Without the fills, which {@link #EXTERNAL_BASES} bounds, and which must be able to restart.
     */
    VOLUME_JOBS(
            "open flattens and pool moves",
            Limits.VOLUME_JOBS_MAX,
            "wait for some, or cancel some",
            BoundedCollection::hasNewJob,
            (state, add) ->
                    state.jobs()
                            .open()
                            .flatMap(job -> ProjectView.volumeOf(job.kind()).stream())
                            .filter(volume -> !state.backups().bases().containsKey(volume))
                            .forEach(volume -> add.accept(state.projectOf(volume), 1))),
    /** The jobs of a removed node stay open until the control loop ends them. */
    NODE_JOBS(
            "open drains and rebuilds",
            2L * Limits.NODES_MAX,
            "cancel those of removed nodes",
            BoundedCollection::hasNewJob,
            (state, add) ->
                    add.accept(
                            "",
                            state.jobs()
                                    .open()
                                    .filter(job ->
                                            job.kind() instanceof JobKind.Drain
                                                    || job.kind() instanceof JobKind.Rebuild)
                                    .count()));

    /** Reports amounts by project; the empty name stands for none. */
    private interface Counter {
        void count(ControlState state, ObjLongConsumer<String> add);
    }

    final String noun;
    final long max;
    final String remedy;
    private final BiPredicate<ControlState, ControlState> mayGrow;
    private final Counter counter;

    BoundedCollection(
            String noun,
            long max,
            String remedy,
            BiPredicate<ControlState, ControlState> mayGrow,
            Counter counter) {
        this.noun = noun;
        this.max = max;
        this.remedy = remedy;
        this.mayGrow = mayGrow;
        this.counter = counter;
    }

    BoundedCollection(String noun, long max, String remedy, Sum sum) {
        this(
                noun,
                max,
                remedy,
                (before, after) -> after.volumeTable().total(sum) > before.volumeTable().total(sum),
                (state, add) -> countSum(state, sum, add));
    }

    /** A cheap test that is true whenever the total has grown. */
    boolean mayHaveGrown(ControlState before, ControlState after) {
        return mayGrow.test(before, after);
    }

    /** By project; the empty name stands for none. */
    Map<String, Long> amounts(ControlState state) {
        Map<String, Long> amounts = new HashMap<>();
        counter.count(state, (project, amount) -> amounts.merge(project, amount, Long::sum));
        return amounts;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    private static BiPredicate<ControlState, ControlState> replaced(
            Function<ControlState, Object> component) {
        return (before, after) -> component.apply(before) != component.apply(after);
    }

    private static boolean hasNewJob(ControlState before, ControlState after) {
        return after.jobs().nextId() != before.jobs().nextId();
    }

    private static void countSum(ControlState state, Sum sum, ObjLongConsumer<String> add) {
        add.accept("", state.volumeTable().total(sum));
        state.volumeTable()
                .projects()
                .forEach((project, volumes) -> {
                    add.accept(project, volumes.total(sum));
                    add.accept("", -volumes.total(sum));
                });
    }

    /** As in {@code HostRules.requireRoomForMappings}. */
    private static void countMappings(ControlState state, ObjLongConsumer<String> add) {
        countSum(state, Sum.KEPT_MAPPINGS, add);
        state.mappings()
                .forEach(
                        (host, ofHost) -> add.accept(state.projects().ofHost(host), ofHost.size()));
        state.hostGroups()
                .forEach((name, group) ->
                        add.accept(Projects.projectOf(name), group.volumes().size()));
    }
}
