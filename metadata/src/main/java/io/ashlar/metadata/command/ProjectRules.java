package io.ashlar.metadata.command;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Names;
import io.ashlar.metadata.state.ProjectAmounts;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.state.SnapshotSchedule;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.metadata.state.VolumeTraits;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands about projects and their hosts. */
final class ProjectRules {
    /** {@code id:7} selects a volume by its id in the API. */
    private static final String RESERVED_NAME = "id";

    private ProjectRules() {}

    static Result create(Step step, Command.CreateProject command) {
        String name = command.project();
        if (!Names.isName(name)
                || name.length() > Limits.PROJECT_NAME_MAX
                || name.equals(RESERVED_NAME)) {
            return step.rejected(
                    Reason.INVALID,
                    Names.quoted(name)
                            + " is not a valid project name; use 1 to "
                            + Limits.PROJECT_NAME_MAX
                            + " letters, digits, '-', '_' or '.', the first one a letter or digit, and not 'id'");
        }
        SortedMap<String, Projects.Project> all = step.state().projects().all();
        Projects.Project present = all.get(name);
        if (present != null) {
            return present.quotas().equals(command.quotas())
                    ? step.applied(step.state())
                    : step.rejected(
                            Reason.EXISTS,
                            "project "
                                    + name
                                    + " exists with other quotas; change them with 'ashlar project set'");
        }
        return all.size() >= Limits.PROJECTS_MAX
                ? step.rejected(
                        Reason.INVALID,
                        "the cluster has " + Limits.PROJECTS_MAX + " projects already; delete one")
                : put(step, name, new Projects.Project(step.index(), command.quotas()));
    }

    static Result setQuotas(Step step, Command.SetQuotas command) {
        Projects.Project present = step.state().projects().all().get(command.project());
        return present == null
                ? notFound(step, command.project())
                : put(
                        step,
                        command.project(),
                        new Projects.Project(present.index(), command.quotas()));
    }

    private static Result put(Step step, String name, Projects.Project project) {
        ProjectAmounts quotas = project.quotas();
        if (quotas.bytes() < 0
                || quotas.volumes() < 0
                || quotas.snapshots() < 0
                || quotas.hosts() < 0) {
            return step.rejected(
                    Reason.INVALID,
                    "a quota is negative; give 0 or more, or leave it out for no limit");
        }
        Projects projects = step.state().projects();
        var all = new TreeMap<>(projects.all());
        all.put(name, project);
        return step.applied(step.state().withProjects(projects.withAll(all)));
    }

    static Result delete(Step step, Command.DeleteProject command) {
        ControlState state = step.state();
        String project = command.project();
        var all = new TreeMap<>(state.projects().all());
        if (all.remove(project) == null) {
            return notFound(step, project);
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
        return member.isPresent()
                ? step.rejected(
                        Reason.IN_USE,
                        "project "
                                + project
                                + " still has "
                                + member.get()
                                + "; remove everything from the project first")
                : step.applied(state.withProjects(state.projects().withAll(all)));
    }

    private static Stream<String> members(String project, String kind, Stream<String> names) {
        return names.filter(name -> Projects.projectOf(name).equals(project))
                .map(name -> kind + name);
    }

    static Result assignHost(Step step, Command.AssignHost command) {
        ControlState state = step.state();
        if (!state.projects().all().containsKey(command.project())) {
            return notFound(step, command.project());
        }
        if (!state.hosts().containsKey(command.host())) {
            return HostRules.unknownHost(step, command.host());
        }
        String present = state.projects().ofHost(command.host());
        if (!present.isEmpty() && !present.equals(command.project())) {
            return step.rejected(
                    Reason.IN_USE,
                    "host "
                            + command.host()
                            + " is in project "
                            + present
                            + "; remove it there first");
        }
        var hosts = new TreeMap<>(state.projects().hosts());
        if (command.isMember()) {
            hosts.put(command.host(), command.project());
        } else {
            hosts.remove(command.host());
        }
        return step.applied(state.withProjects(state.projects().withHosts(hosts)));
    }

    /**
     * Takes deleted hosts out of their projects. Trashed volumes forget their mappings to a host
     * whose project has changed, because a restore would otherwise give them to another project.
     */
    static ControlState tidied(ControlState before, ControlState after) {
        var hosts = new TreeMap<>(after.projects().hosts());
        hosts.keySet().retainAll(after.hosts().keySet());
        if (hosts.equals(before.projects().hosts())) {
            return after;
        }
        Projects projects = after.projects().withHosts(hosts);
        ControlState next = after.withProjects(projects);
        for (VolumeRecord volume : after.volumes().values()) {
            VolumeTraits.Trashed trashed = volume.traits().trashed().orElse(null);
            if (trashed == null) {
                continue;
            }
            var kept = new TreeMap<>(trashed.hosts());
            if (kept.keySet()
                    .removeIf(host ->
                            !projects.ofHost(host).equals(before.projects().ofHost(host)))) {
                next =
                        next.withVolume(
                                volume.with(
                                        volume.traits()
                                                .with(
                                                        Optional.of(
                                                                trashed.withMappings(
                                                                        kept, trashed.groups())))));
            }
        }
        return next;
    }

    /**
     * Refuses a schedule with a volume of another project. A schedule snapshots all its volumes or
     * none, so one project's quota would stop the snapshots of the others.
     */
    static @Nullable Result scheduleRefusal(Step step, ControlState after) {
        if (after.projects().all().isEmpty()) {
            return null;
        }
        for (SnapshotSchedule schedule : after.schedules().values()) {
            for (VolumeId id : schedule.volumes()) {
                VolumeRecord volume = after.volumes().get(id);
                if (volume != null
                        && !Projects.projectOf(volume.name())
                                .equals(Projects.projectOf(schedule.name()))) {
                    return step.rejected(
                            Reason.INVALID,
                            "schedule "
                                    + schedule.name()
                                    + " and its volume "
                                    + volume.name()
                                    + " would not be in the same project; use one schedule for each project, named PROJECT:NAME");
                }
            }
        }
        return null;
    }

    static Result notFound(Step step, String project) {
        return step.rejected(
                Reason.NOT_FOUND,
                "there is no project "
                        + Names.quoted(project)
                        + "; list them with 'ashlar project list'");
    }
}
