package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.Objects;

/**
 * The cluster's status for a project's token. The project's view of the control state has no
 * objects of other projects; this also removes what the nodes report, which covers all projects.
 */
public final class ProjectStatus {
    private ProjectStatus() {}

    /**
     * {@code space} becomes the project's quota, or else the cluster's raw capacity, and its usage.
     */
    public static Schemas.Status of(Schemas.Status status, ControlState unfiltered) {
        if (ProjectContext.project().isEmpty()) {
            return status;
        }
        Schemas.Space space =
                ProjectViews.visible(unfiltered).stream()
                        .findFirst()
                        .map(project ->
                                new Schemas.Space(
                                        Objects.requireNonNullElse(
                                                project.quotas().bytes(),
                                                status.space().capacityBytes()),
                                        project.used().bytes()))
                        .orElse(new Schemas.Space(0, 0));
        return new Schemas.Status(
                status.cluster(),
                status.target(),
                status.health(),
                status.respondent(),
                status.inTouch(),
                status.leader(),
                status.term(),
                status.index(),
                status.nodes().stream().map(ProjectStatus::of).toList(),
                status.pools(),
                status.placementGroups(),
                status.volumes(),
                space,
                List.of(),
                status.jobs(),
                null,
                status.formats(),
                null,
                status.subsystemNqn(),
                null,
                status.failoverTimers(),
                null,
                null,
                status.name());
    }

    /** Without devices and links. */
    public static Schemas.Node of(Schemas.Node node) {
        if (ProjectContext.project().isEmpty()) {
            return node;
        }
        return new Schemas.Node(
                node.id(),
                node.up(),
                node.inTouch(),
                node.leader(),
                node.incarnation(),
                node.failureDomain(),
                node.weight(),
                node.voter(),
                node.adminState(),
                node.heir(),
                node.addresses(),
                node.primaries(),
                node.replicas(),
                node.volumes(),
                node.planned(),
                node.leaving(),
                null,
                List.of(),
                null,
                node.build(),
                null,
                node.witness(),
                node.site(),
                node.maintenanceUntil());
    }
}
