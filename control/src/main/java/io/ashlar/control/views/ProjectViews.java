package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectUsage;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Projects as the API shows them. */
public final class ProjectViews {
    private ProjectViews() {}

    /** The projects that the caller may see, by name. */
    public static List<Schemas.Project> visible(ControlState unfiltered) {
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

    private static Schemas.Project view(String name, ProjectAmounts quotas, ProjectUsage usage) {
        return new Schemas.Project(
                name,
                new Schemas.Quotas(
                        quota(quotas.bytes()),
                        quota(quotas.volumes()),
                        quota(quotas.snapshots()),
                        quota(quotas.hosts()),
                        quota(quotas.snapshotBytes()),
                        quota(quotas.lockSeconds())),
                view(usage.live()),
                view(usage.trashed().plus(usage.ancestors())));
    }

    private static @Nullable Long quota(long limit) {
        return limit == ProjectAmounts.UNLIMITED ? null : limit;
    }

    private static Schemas.ProjectUsage view(ProjectAmounts used) {
        return new Schemas.ProjectUsage(
                used.bytes(), used.volumes(), used.snapshots(), used.hosts(), used.snapshotBytes());
    }
}
