package io.ashlar.metadata.projects.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Commands about projects and their hosts. */
public final class ProjectRules {
    /** {@code id:7} selects a volume by its id in the API. */
    private static final String RESERVED_NAME = "id";

    private ProjectRules() {}

    public static Result apply(Step step, ProjectCommand command) {
        return switch (command) {
            case ProjectCommand.InProject c -> ProjectScope.apply(step, c);
            case ProjectCommand.CreateProject c -> create(step, c);
            case ProjectCommand.SetQuotas c -> setQuotas(step, c);
            case ProjectCommand.DeleteProject c -> delete(step, c);
            case ProjectCommand.AssignHost c -> assignHost(step, c);
        };
    }

    static Result create(Step step, ProjectCommand.CreateProject command) {
        String name = command.project();
        if (!Names.isName(name)
                || name.length() > Limits.PROJECT_NAME_MAX
                || name.equals(RESERVED_NAME)) {
            throw Rejection.invalid(
                    Names.quoted(name)
                            + " is not a valid project name; use 1 to "
                            + Limits.PROJECT_NAME_MAX
                            + " letters, digits, '-', '_' or '.', the first one a letter or digit, and not 'id'");
        }
        SortedMap<String, Projects.Project> all = step.state().projects().all();
        Projects.Project present = all.get(name);
        if (present != null) {
            if (!present.quotas().equals(command.quotas())) {
                throw Rejection.exists(
                        "project "
                                + name
                                + " exists with other quotas; change them with 'ashlar project set'");
            }
            return step.applied(step.state());
        }
        if (all.size() >= Limits.PROJECTS_MAX) {
            throw Rejection.invalid(
                    "the cluster has " + Limits.PROJECTS_MAX + " projects already; delete one");
        }
        return put(step, name, new Projects.Project(step.index(), command.quotas()));
    }

    static Result setQuotas(Step step, ProjectCommand.SetQuotas command) {
        Projects.Project present = step.state().projects().all().get(command.project());
        if (present == null) {
            throw notFound(command.project());
        }
        return put(
                step, command.project(), new Projects.Project(present.index(), command.quotas()));
    }

    private static Result put(Step step, String name, Projects.Project project) {
        ProjectAmounts quotas = project.quotas();
        if (quotas.bytes() < 0
                || quotas.volumes() < 0
                || quotas.snapshots() < 0
                || quotas.hosts() < 0
                || quotas.snapshotBytes() < 0
                || quotas.lockSeconds() < 0) {
            throw Rejection.invalid(
                    "a quota is negative; give 0 or more, or leave it out for no limit");
        }
        Projects projects = step.state().projects();
        var all = new TreeMap<>(projects.all());
        all.put(name, project);
        return step.applied(step.state().withProjects(projects.withAll(all)));
    }

    static Result delete(Step step, ProjectCommand.DeleteProject command) {
        ControlState state = step.state();
        String project = command.project();
        var all = new TreeMap<>(state.projects().all());
        if (all.remove(project) == null) {
            throw notFound(project);
        }
        Optional<String> member =
                Stream.of(
                                members(
                                        project,
                                        "token ",
                                        state.access().tokens().keySet().stream()),
                                members(project, "schedule ", state.schedules().keySet().stream()),
                                members(
                                        project,
                                        "volume ",
                                        state.volumes().values().stream()
                                                .filter(v -> !v.isTrashed())
                                                .map(VolumeRecord::name)),
                                members(
                                        project,
                                        "the deleted volume ",
                                        state.volumes().values().stream().map(VolumeRecord::name)),
                                members(
                                        project,
                                        "host group ",
                                        state.hostGroups().keySet().stream()),
                                state.projects().hosts().keySet().stream()
                                        .filter(host ->
                                                state.projects().ofHost(host).equals(project))
                                        .map(host -> "host " + host))
                        .flatMap(members -> members)
                        .findFirst();
        if (member.isPresent()) {
            throw Rejection.inUse(
                    "project "
                            + project
                            + " still has "
                            + member.get()
                            + "; remove everything from the project first");
        }
        return step.applied(state.withProjects(state.projects().withAll(all)));
    }

    private static Stream<String> members(String project, String kind, Stream<String> names) {
        return names.filter(name -> Projects.projectOf(name).equals(project))
                .map(name -> kind + name);
    }

    static Result assignHost(Step step, ProjectCommand.AssignHost command) {
        ControlState state = step.state();
        if (!state.projects().all().containsKey(command.project())) {
            throw notFound(command.project());
        }
        step.host(command.host());
        String present = state.projects().ofHost(command.host());
        if (!present.isEmpty() && !present.equals(command.project())) {
            throw Rejection.inUse(
                    "host "
                            + command.host()
                            + " is in project "
                            + present
                            + "; remove it there first");
        }
        SortedMap<String, String> hosts =
                command.isMember()
                        ? SortedMaps.with(
                                state.projects().hosts(), command.host(), command.project())
                        : SortedMaps.without(state.projects().hosts(), command.host());
        return step.applied(state.withProjects(state.projects().withHosts(hosts)));
    }

    /**
     * Takes deleted hosts out of their projects. Trashed volumes forget their mappings to a host
     * whose project has changed, because a restore would otherwise give them to another project.
     */
    public static ControlState tidied(ControlState before, ControlState after) {
        SortedMap<String, String> hosts = after.projects().hosts();
        for (String host : StateChange.deletedHosts(before, after)) {
            hosts = SortedMaps.without(hosts, host);
        }
        SortedSet<String> moved = SortedMaps.changedKeys(before.projects().hosts(), hosts);
        if (moved.isEmpty()) {
            return after;
        }
        ControlState next = after.withProjects(after.projects().withHosts(hosts));
        for (String host : moved) {
            if (next.projects().ofHost(host).equals(before.projects().ofHost(host))) {
                continue;
            }
            for (VolumeRecord volume : next.volumeTable().keptFor(host)) {
                Optional<VolumeTraits.Trashed> kept =
                        volume.traits()
                                .trashed()
                                .map(each ->
                                        each.withMappings(
                                                SortedMaps.without(each.hosts(), host),
                                                each.groups()));
                next = next.withVolume(volume.withTraits(volume.traits().withTrashed(kept)));
            }
        }
        return next;
    }

    /**
     * Refuses a schedule with a volume of another project. A schedule snapshots all its volumes or
     * none, so one project's quota would stop the snapshots of the others.
     */
    public static void checkSchedules(StateChange change) {
        ControlState after = change.after();
        if (after.projects().all().isEmpty()) {
            return;
        }
        SortedSet<String> changed = change.schedules();
        List<VolumeId> moved = change.movedVolumes();
        if (changed.isEmpty() && moved.isEmpty()) {
            return;
        }
        for (SnapshotSchedule schedule : after.schedules().values()) {
            Collection<VolumeId> suspects =
                    changed.contains(schedule.name())
                            ? schedule.volumes()
                            : moved.stream().filter(schedule.volumes()::contains).toList();
            for (VolumeId id : suspects) {
                VolumeRecord volume = after.volumes().get(id);
                if (volume != null
                        && !Projects.projectOf(volume.name())
                                .equals(Projects.projectOf(schedule.name()))) {
                    throw Rejection.invalid(
                            "schedule "
                                    + schedule.name()
                                    + " and its volume "
                                    + volume.name()
                                    + " would not be in the same project; use one schedule for each project, named PROJECT:NAME");
                }
            }
        }
    }

    public static Rejection notFound(String project) {
        return Rejection.notFound(
                "there is no project "
                        + Names.quoted(project)
                        + "; list them with 'ashlar project list'");
    }
}
