package io.ashlar.control.projects;

import io.ashlar.api.Schemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.views.ProjectViews;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Requests about projects. A project's token sees only its own. */
public record ProjectOperations(ControlAccess control) {

    public List<Schemas.Project> list() {
        control.current();
        return ProjectViews.visible(control.unfiltered());
    }

    public Schemas.Project show(String name) {
        return list().stream()
                .filter(project -> project.name().equals(name))
                .findFirst()
                .orElseThrow(() -> notFound(name));
    }

    public static ControlException notFound(String name) {
        return ControlException.notFound(
                "there is no project '" + name + "'",
                "list the projects with 'ashlar project list'");
    }

    public Schemas.Project create(Schemas.CreateProject request) {
        String name = ControlException.required(request.name(), "name", "give the project a name");
        var quotas =
                Objects.requireNonNullElse(
                        request.quotas(), new Schemas.Quotas(null, null, null, null, null, null));
        control.submit(new ProjectCommand.CreateProject(name, amounts(quotas)));
        return show(name);
    }

    public void delete(String name) {
        control.submit(new ProjectCommand.DeleteProject(name));
    }

    public Schemas.Project setQuotas(String name, Schemas.Quotas quotas) {
        control.submit(new ProjectCommand.SetQuotas(name, amounts(quotas)));
        return show(name);
    }

    public Schemas.Project addHost(String name, String host) {
        return assign(name, host, true);
    }

    public Schemas.Project removeHost(String name, String host) {
        return assign(name, host, false);
    }

    private Schemas.Project assign(String name, String host, boolean isMember) {
        control.submit(new ProjectCommand.AssignHost(name, InitiatorName.parse(host), isMember));
        return show(name);
    }

    private static ProjectAmounts amounts(Schemas.Quotas quotas) {
        return new ProjectAmounts(
                limit(quotas.bytes()),
                limit(quotas.volumes()),
                limit(quotas.snapshots()),
                limit(quotas.hosts()),
                limit(quotas.snapshotBytes()),
                limit(quotas.lockSeconds()));
    }

    private static long limit(@Nullable Long quota) {
        return quota == null ? ProjectAmounts.UNLIMITED : quota;
    }
}
