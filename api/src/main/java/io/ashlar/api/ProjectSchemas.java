package io.ashlar.api;

import org.jspecify.annotations.Nullable;

/** Projects and their quotas. See {@code openapi.yaml}. */
public final class ProjectSchemas {
    private ProjectSchemas() {}

    /** A project. Volumes in the trash are in {@code trashed}, not in {@code used}. */
    public record Project(String name, Quotas quotas, ProjectUsage used, ProjectUsage trashed) {}

    /** An absent quota is unlimited. */
    public record Quotas(
            @Nullable Long bytes,
            @Nullable Long volumes,
            @Nullable Long snapshots,
            @Nullable Long hosts) {}

    /** {@code bytes} is the sum of the volumes' sizes. */
    public record ProjectUsage(long bytes, long volumes, long snapshots, long hosts) {}

    /** Request: a new project. */
    public record CreateProject(@Nullable String name, @Nullable Quotas quotas) {}
}
