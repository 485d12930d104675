package io.ashlar.metadata.cluster.rules;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import java.util.Optional;

/** The commands that begin and end a node's maintenance. */
final class MaintenanceRules {
    private MaintenanceRules() {}

    static Result begin(Step step, ClusterCommand.BeginMaintenance command) {
        NodeRecord node = step.node(command.node());
        Maintenance maintenance = command.maintenance();
        if (maintenance.beganMillis() < 0
                || maintenance.untilMillis() <= maintenance.beganMillis()
                || maintenance.untilMillis() - maintenance.beganMillis()
                        > Maintenance.DURATION_MAX.toMillis()) {
            throw Rejection.invalid(
                    "a maintenance lasts from 1 s to 24 h; extend it later if that is too short");
        }
        if (maintenance.hosts().size() > Maintenance.HOSTS_MAX
                || maintenance.hosts().stream()
                        .anyMatch(host -> host.length() > Maintenance.HOST_NAME_MAX)) {
            throw Rejection.invalid(
                    "a maintenance lists too many hosts, or too long a name; list fewer");
        }
        if (!Maintenance.nodesIn(step.state().nodes()).equals(command.expected())) {
            throw Rejection.stale(
                    "another maintenance began or ended while the stop of %s was checked; try again"
                            .formatted(node.id()));
        }
        return set(step, node, Optional.of(maintenance));
    }

    static Result end(Step step, ClusterCommand.EndMaintenance command) {
        NodeRecord node = step.node(command.node());
        if (node.settings()
                .maintenance()
                .filter(present -> present.untilMillis() == command.untilMillis())
                .isEmpty()) {
            throw Rejection.stale(
                    "the maintenance of %s has ended or was extended meanwhile; try again"
                            .formatted(node.id()));
        }
        return set(step, node, Optional.empty());
    }

    private static Result set(Step step, NodeRecord node, Optional<Maintenance> maintenance) {
        return step.applied(
                step.state().withNode(node.with(node.settings().withMaintenance(maintenance))));
    }
}
