package io.ashlar.control.checks;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.checks.survey.Quorum;
import io.ashlar.metadata.healing.Votes;

/** The Raft quorum and the placement groups. */
record AvailabilityChecks(ClusterSurvey survey, Raised raised) {
    void run() {
        if (!survey.isInTouch()) {
            int self = survey.self().value();
            raised.add(
                    HealthCode.NO_QUORUM,
                    Subjects.node(self),
                    "node " + self + " has no contact with a Raft leader",
                    HealthCode.NO_QUORUM_REMEDY);
        } else if (survey.groups().isEmpty()) {
            raised.add(
                    HealthCode.NOT_FOUNDED,
                    Subjects.CLUSTER,
                    "the cluster is not founded yet",
                    "start all of its voters; the first node's log says what it waits for");
        } else {
            // Only with a leader: a stale view would blame groups that others serve.
            survey.groups().forEach((pool, groups) -> checkPool(pool, groups));
            checkQuorum();
        }
    }

    /**
     * A cluster of one or two nodes cannot have a spare voter. It is warned only if a pool is meant
     * to survive the loss of one of the two.
     */
    private void checkQuorum() {
        if (survey.nodes().size() == 2
                && survey.state().pools().values().stream()
                        .anyMatch(pool -> pool.replicas() > 1 && pool.inSyncMin() == 1)) {
            raised.add(
                    HealthCode.QUORUM_AT_RISK,
                    Subjects.CLUSTER,
                    "two servers have no witness, so neither continues without the other",
                    "keep both servers running, and add a witness with 'ashlar node join --witness'");
        }
        Quorum quorum = Quorum.of(survey);
        if (quorum.spare() > 0 || survey.nodes().size() < Votes.WANTED) {
            return;
        }
        boolean hasMajority = quorum.spare() == 0;
        String message =
                "the Raft majority %s: %s of %s voters are known to work"
                        .formatted(
                                hasMajority ? "has no spare" : "may be lost",
                                quorum.working().size(),
                                quorum.voters().size());
        if (quorum.missing().isEmpty()) {
            raised.add(
                    HealthCode.QUORUM_AT_RISK,
                    Subjects.CLUSTER,
                    message,
                    "keep all voters running; tolerating a failure needs three nodes that are up and active, and"
                            + " 'ashlar cluster set --voters' above 1");
        }
        for (int node : quorum.missing()) {
            raised.add(
                    HealthCode.QUORUM_AT_RISK,
                    Subjects.node(node),
                    message + ", and node " + node + " is not",
                    hasMajority
                            ? "keep the other voters running; bring this node back, or move its vote with 'ashlar node rebuild %s'"
                                    .formatted(node)
                            : HealthCode.NO_QUORUM_REMEDY);
        }
    }

    private void checkPool(String pool, Schemas.Groups groups) {
        String message = "pool %s: %s of %s placement groups are %s";
        if (groups.unavailable() > 0) {
            raised.add(
                    HealthCode.GROUPS_UNAVAILABLE,
                    Subjects.pool(pool),
                    message.formatted(pool, groups.unavailable(), groups.total(), "unavailable"),
                    "start the nodes that are down; 'ashlar status' gives the reasons");
        }
        if (groups.degraded() > 0) {
            raised.add(
                    HealthCode.GROUPS_DEGRADED,
                    Subjects.pool(pool),
                    message.formatted(pool, groups.degraded(), groups.total(), "degraded"),
                    "bring back the missing nodes or disks, and wait for the catch-up;"
                            + " 'ashlar job list' shows rebuilds");
        }
    }
}
