package io.ashlar.node.health;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.HealthSchemas.Condition;
import java.util.function.Consumer;

/** The Raft quorum and the placement groups. */
final class AvailabilityChecks {
    private AvailabilityChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        if (!survey.isInTouch()) {
            int self = survey.self().value();
            raise.accept(
                    HealthCode.NO_QUORUM.about(
                            Subjects.node(self),
                            "node " + self + " has no contact with a Raft leader",
                            "start the voters that are down, or repair the network between them; if they are lost, see 'ashlar recovery start --help'"));
        } else if (survey.groups().isEmpty()) {
            raise.accept(
                    HealthCode.NOT_FOUNDED.about(
                            Subjects.CLUSTER,
                            "the cluster is not founded yet",
                            "start all of its voters; the first node's log says what it waits for"));
        } else {
            // Only with a leader: a stale view would blame groups that others serve.
            survey.groups().forEach((pool, groups) -> checkPool(pool, groups, raise));
        }
    }

    private static void checkPool(
            String pool, ClusterSchemas.Groups groups, Consumer<Condition> raise) {
        String message = "pool %s: %s of %s placement groups are %s";
        if (groups.unavailable() > 0) {
            raise.accept(
                    HealthCode.GROUPS_UNAVAILABLE.about(
                            "pool/" + pool,
                            message.formatted(
                                    pool, groups.unavailable(), groups.total(), "unavailable"),
                            "start the nodes that are down; 'ashlar status' gives the reasons"));
        }
        if (groups.degraded() > 0) {
            raise.accept(
                    HealthCode.GROUPS_DEGRADED.about(
                            "pool/" + pool,
                            message.formatted(pool, groups.degraded(), groups.total(), "degraded"),
                            "bring back the missing nodes or disks, and wait for the catch-up;"
                                    + " 'ashlar job list' shows rebuilds"));
        }
    }
}
