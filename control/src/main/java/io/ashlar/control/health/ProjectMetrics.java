package io.ashlar.control.health;

import io.ashlar.api.Schemas;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The quotas and usage of projects, in Prometheus' text format. */
public final class ProjectMetrics {
    private ProjectMetrics() {}

    /** Empty without projects. */
    public static String of(List<Schemas.Project> projects) {
        if (projects.isEmpty()) {
            return "";
        }
        var text = new PrometheusText();
        text.gauge("ashlar_project_used", "what a project has outside the trash");
        for (var project : projects) {
            var used = project.used();
            samples(
                    text,
                    project.name(),
                    new Schemas.Quotas(
                            used.bytes(),
                            used.volumes(),
                            used.snapshots(),
                            used.hosts(),
                            used.snapshotBytes(),
                            null));
        }
        text.gauge("ashlar_project_quota", "what a project may have; absent if unlimited");
        projects.forEach(project -> samples(text, project.name(), project.quotas()));
        return text.toString();
    }

    private static void samples(PrometheusText text, String project, Schemas.Quotas values) {
        sample(text, project, "bytes", values.bytes());
        sample(text, project, "volumes", values.volumes());
        sample(text, project, "snapshots", values.snapshots());
        sample(text, project, "hosts", values.hosts());
        sample(text, project, "snapshot_bytes", values.snapshotBytes());
    }

    private static void sample(
            PrometheusText text, String project, String resource, @Nullable Long value) {
        if (value != null) {
            text.sample(value, "project", project, "resource", resource);
        }
    }
}
