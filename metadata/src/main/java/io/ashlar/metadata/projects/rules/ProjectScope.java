package io.ashlar.metadata.projects.rules;

import io.ashlar.metadata.hosts.views.ViewRefusals;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Applies any command on behalf of a project (ADR 36), in two passes. The first runs on the
 * project's view, so it rejects references to other objects as if they did not exist. The second
 * runs on the whole state, with qualified names, and gives the result; its rejections could name
 * other objects, so their text is withheld.
 */
public final class ProjectScope {
    private ProjectScope() {}

    static Result apply(Step step, ProjectCommand.InProject command) {
        Result result = confined(step, command);
        return SettingRules.ofProject(
                step, QualifiedNames.of(command.change(), command.project()), result);
    }

    /** Runs the two passes. */
    public static Result confined(Step step, ProjectCommand.InProject command) {
        ControlState state = step.state();
        String project = command.project();
        if (!state.projects().all().containsKey(project)) {
            throw ProjectRules.notFound(project);
        }
        ControlState view = ProjectView.of(state, project);
        Result trial = step.on(view).withoutQuotas().nested(command.change());
        if (!isConfined(view, trial.state()) || changesPriority(view, trial.state())) {
            throw forbidden();
        }
        SortedSet<String> newHosts = new TreeSet<>(trial.state().hosts().keySet());
        newHosts.removeAll(view.hosts().keySet());
        // Creating a host that exists succeeds, which must not take it from its project.
        if (newHosts.stream().anyMatch(state.hosts()::containsKey)) {
            throw conflict(Reason.EXISTS);
        }
        Command qualified = QualifiedNames.of(command.change(), project);
        // The enclosing command checks the quotas, so that their rejections keep their text.
        Result result = step.withoutQuotas().attempt(inner -> inner.nested(qualified));
        if (result.outcome() instanceof Outcome.Rejected rejected) {
            throw namesOwnHost(view, rejected)
                    ? new Rejection(rejected.reason(), rejected.message())
                    : conflict(rejected.reason());
        }
        if (!createsOnlyIn(project, new StateChange(state, result.state()))) {
            throw forbidden();
        }
        Projects projects = result.state().projects();
        for (String host : newHosts) {
            projects = projects.withHosts(SortedMaps.with(projects.hosts(), host, project));
        }
        return result.with(result.state().withProjects(projects));
    }

    /** The first pass has no views of hosts. */
    private static boolean namesOwnHost(ControlState view, Outcome.Rejected rejected) {
        return rejected.reason() == Reason.STALE_VIEW
                && view.hosts()
                        .containsKey(view.knownName(ViewRefusals.initiatorIn(rejected.message())));
    }

    /** Fails for a command with a name that {@link QualifiedNames} does not know. */
    private static boolean createsOnlyIn(String project, StateChange change) {
        return Stream.of(
                        change.movedVolumes().stream().map(id -> change.after().volume(id).name()),
                        added(change.before().hostGroups(), change.after().hostGroups()),
                        added(change.before().schedules(), change.after().schedules()))
                .flatMap(names -> names)
                .allMatch(name -> Projects.projectOf(name).equals(project));
    }

    private static <V> Stream<String> added(
            SortedMap<String, V> before, SortedMap<String, V> after) {
        return SortedMaps.changedKeys(before, after).stream()
                .filter(name -> !before.containsKey(name));
    }

    /** A priority takes disk time from other projects. Only its volume's deletion may end it. */
    private static boolean changesPriority(ControlState before, ControlState after) {
        return SortedMaps.changedKeys(before.qos().priorities(), after.qos().priorities()).stream()
                .anyMatch(after.volumes()::containsKey);
    }

    /** Whether nothing has changed but the project's own objects. */
    private static boolean isConfined(ControlState before, ControlState after) {
        return clusterParts(before).equals(clusterParts(after))
                && after.jobs().all().values().stream()
                        .allMatch(job -> ProjectView.volumeOf(job.kind()).isPresent())
                && new StateChange(before, after)
                        .presentVolumes().stream()
                                .noneMatch(volume -> isNewForEveryHost(before, volume));
    }

    private static List<Object> clusterParts(ControlState state) {
        return List.of(
                state.clusterId(),
                state.nodes(),
                state.pools(),
                state.placementGroups(),
                state.qos().pools(),
                state.qos().latencyTargets(),
                state.settings(),
                state.sites().preferred(),
                state.locks().clockMillis(),
                state.locks().settings(),
                state.locks().pending(),
                state.locks().votes(),
                state.jobs().scrubs(),
                state.administration(),
                state.versions(),
                state.recovery(),
                state.access(),
                state.backups().repositories(),
                state.mirrors(),
                state.projects());
    }

    /** A restore may bring back an any-host mapping that an administrator made. */
    private static boolean isNewForEveryHost(ControlState before, VolumeRecord volume) {
        VolumeRecord former = before.volumes().get(volume.id());
        int formerLun =
                former == null
                        ? -1
                        : former.traits()
                                .trashed()
                                .map(VolumeTraits.Trashed::anyHostLun)
                                .orElse(former.anyHostLun());
        return volume.anyHostLun() >= 0 && formerLun < 0;
    }

    private static Rejection conflict(Reason reason) {
        if (reason == Reason.STALE_VIEW) {
            return new Rejection(
                    reason,
                    "a host outside the project may still have queued writes or cached data of the volume, or a device at its LUN; ask an administrator, or make sure that it has none and repeat this with --assume-detached");
        }
        return new Rejection(
                reason,
                "this conflicts with an initiator name, LUN, mapping, clone or limit outside the project; choose another name or LUN, or ask an administrator");
    }

    private static Rejection forbidden() {
        return new Rejection(
                Reason.FORBIDDEN,
                "this affects the whole cluster, which a project's token cannot; ask an administrator");
    }
}
