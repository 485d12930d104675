package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import java.util.function.Consumer;

/** Nodes that hold the cluster's credentials without having registered. */
final class JoinChecks {
    private JoinChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        for (NodeId node : survey.state().access().nodeKeys().keySet()) {
            if (!survey.state().nodes().containsKey(node)) {
                raise.accept(
                        HealthCode.NODE_NOT_STARTED.about(
                                Subjects.node(node.value()),
                                "node %s has joined, but has never started".formatted(node.value()),
                                "start it, or revoke its key with 'ashlar node remove %s'; 'ashlar audit' shows who let it join"
                                        .formatted(node.value())));
            }
        }
    }
}
