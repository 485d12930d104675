package io.ashlar.node.api.access;

import io.ashlar.api.ProjectSchemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectAmounts;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.ProjectContext;
import io.ashlar.node.api.Routes;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Requests about projects. A project's token sees only its own. */
public final class ProjectHandlers {
    private final ControlAccess control;

    public ProjectHandlers(ControlAccess control) {
        this.control = control;
    }

    public void addRoutes(Routes routes) {
        routes.named("/v1/projects", r -> list(), ProjectSchemas.Project::name);
        routes.add(
                "POST",
                "/v1/projects",
                (r, p) -> ApiResponse.created(create(r.body(ProjectSchemas.CreateProject.class))));
        String one = "/v1/projects/{project}";
        routes.get(one, (r, p) -> ApiResponse.ok(show(p.get("project"))));
        routes.add(
                "DELETE",
                one,
                (r, p) -> {
                    control.submit(new Command.DeleteProject(p.get("project")));
                    return ApiResponse.empty();
                });
        routes.add(
                "PUT",
                one + "/quotas",
                (r, p) -> {
                    control.submit(
                            new Command.SetQuotas(
                                    p.get("project"),
                                    amounts(r.body(ProjectSchemas.Quotas.class))));
                    return ApiResponse.ok(show(p.get("project")));
                });
        routes.add("PUT", one + "/hosts/{host}", (r, p) -> assign(p, true));
        routes.add("DELETE", one + "/hosts/{host}", (r, p) -> assign(p, false));
    }

    private List<ProjectSchemas.Project> list() {
        control.current();
        return visible(control.unfiltered());
    }

    /** The projects that the caller may see, by name. */
    public static List<ProjectSchemas.Project> visible(ControlState unfiltered) {
        String own = ProjectContext.project();
        SortedMap<String, ProjectUsage> usage = ProjectUsage.of(unfiltered);
        return unfiltered.projects().all().entrySet().stream()
                .filter(project -> own.isEmpty() || own.equals(project.getKey()))
                .map(project ->
                        view(
                                project.getKey(),
                                project.getValue().quotas(),
                                usage.getOrDefault(project.getKey(), ProjectUsage.NONE)))
                .toList();
    }

    private ProjectSchemas.Project show(String name) {
        return list().stream()
                .filter(project -> project.name().equals(name))
                .findFirst()
                .orElseThrow(() -> notFound(name));
    }

    static ApiException notFound(String name) {
        return ApiException.notFound(
                "there is no project '" + name + "'",
                "list the projects with 'ashlar project list'");
    }

    private ProjectSchemas.Project create(ProjectSchemas.CreateProject request) {
        String name = request.name();
        if (name == null) {
            throw ApiException.invalid("'name' is missing", "give the project a name");
        }
        var quotas =
                Objects.requireNonNullElse(
                        request.quotas(), new ProjectSchemas.Quotas(null, null, null, null));
        control.submit(new Command.CreateProject(name, amounts(quotas)));
        return show(name);
    }

    private ApiResponse assign(Routes.PathParameters path, boolean isMember) {
        String host = InitiatorName.parse(path.get("host"));
        control.submit(new Command.AssignHost(path.get("project"), host, isMember));
        return ApiResponse.ok(show(path.get("project")));
    }

    private static ProjectAmounts amounts(ProjectSchemas.Quotas quotas) {
        return new ProjectAmounts(
                limit(quotas.bytes()),
                limit(quotas.volumes()),
                limit(quotas.snapshots()),
                limit(quotas.hosts()));
    }

    private static long limit(@Nullable Long quota) {
        return quota == null ? ProjectAmounts.UNLIMITED : quota;
    }

    private static ProjectSchemas.Project view(
            String name, ProjectAmounts quotas, ProjectUsage usage) {
        return new ProjectSchemas.Project(
                name,
                new ProjectSchemas.Quotas(
                        quota(quotas.bytes()),
                        quota(quotas.volumes()),
                        quota(quotas.snapshots()),
                        quota(quotas.hosts())),
                view(usage.live()),
                view(usage.trashed().plus(usage.ancestors())));
    }

    private static @Nullable Long quota(long limit) {
        return limit == ProjectAmounts.UNLIMITED ? null : limit;
    }

    private static ProjectSchemas.ProjectUsage view(ProjectAmounts used) {
        return new ProjectSchemas.ProjectUsage(
                used.bytes(), used.volumes(), used.snapshots(), used.hosts());
    }
}
