package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.core.Timestamps;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.health.HealthMute;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports the nodes in maintenance, and finds the conditions that only their stops explain. */
final class MaintenanceChecks {
    private final ClusterSurvey survey;

    /** An expired maintenance mutes nothing, even if there is no leader to end it. */
    private final SortedMap<NodeId, Maintenance> active = new TreeMap<>();

    MaintenanceChecks(ClusterSurvey survey) {
        this.survey = survey;
        for (NodeRecord node : survey.state().nodes().values()) {
            node.settings()
                    .maintenance()
                    .filter(maintenance -> !maintenance.hasExpired(survey.nowMillis()))
                    .ifPresent(maintenance -> active.put(node.id(), maintenance));
        }
    }

    void run(Raised raised) {
        active.forEach((node, maintenance) ->
                raised.add(
                        HealthCode.NODE_IN_MAINTENANCE,
                        Subjects.node(node.value()),
                        "node %s is in maintenance until %s"
                                .formatted(node.value(), Timestamps.of(maintenance.untilMillis())),
                        "run 'ashlar node maintenance end %s' when the work is done"
                                .formatted(node.value())));
    }

    /** A mute for exactly this condition, if it is expected. */
    Optional<HealthMute> muteOf(Condition condition) {
        return active.entrySet().stream()
                .filter(each -> explains(each.getKey(), condition))
                .map(each -> each.getValue().untilMillis())
                .min(Comparator.naturalOrder())
                .map(until -> new HealthMute(condition.code(), condition.subject(), until));
    }

    private boolean explains(NodeId node, Condition condition) {
        String subject = condition.subject();
        return switch (condition.code()) {
            case "NODE_DOWN",
                    "NODE_STALLED",
                    "NODE_OUT_OF_TOUCH",
                    "NODE_FLAPPING",
                    "QUORUM_AT_RISK" ->
                    subject.equals(Subjects.node(node.value()));
            case "LINK_LOST" -> subject.matches("link/(%1$s-.*|.*-%1$s)".formatted(node.value()));
            case "GROUPS_DEGRADED", "LAST_REPLICA", "SITE_REDUNDANCY_LOST" ->
                    pool(subject).filter(pool -> explainsReplicas(node, pool)).isPresent();
            case "FRAGMENTS_DEGRADED", "FRAGMENTS_UNVERIFIED" ->
                    pool(subject).filter(pool -> explainsFragments(node, pool)).isPresent();
            default -> false;
        };
    }

    private Optional<Pool> pool(String subject) {
        return survey.state().pools().values().stream()
                .filter(pool -> Subjects.pool(pool.name()).equals(subject))
                .findFirst();
    }

    private boolean explainsReplicas(NodeId node, Pool pool) {
        HealthRules rules = survey.rules();
        boolean isMissed = false;
        for (PgConfig group : survey.state().groupsOf(pool.id())) {
            List<NodeId> live = rules.liveMembers(group);
            if (group.targets().size() < pool.replicas()
                    || Maintenance.hasOtherFailure(group, pool, live, active.keySet())) {
                return false;
            }
            isMissed |= group.targets().contains(node) && !live.contains(node);
        }
        return isMissed;
    }

    private boolean explainsFragments(NodeId node, Pool pool) {
        Set<String> domains =
                survey.state().nodes().values().stream()
                        .filter(each -> active.containsKey(each.id()))
                        .map(NodeRecord::failureDomain)
                        .collect(Collectors.toSet());
        return pool.coding().holdsOn(node)
                && pool.damage().damagedFragments() == 0
                && domains.containsAll(
                        survey.rules().verifiedFragments(pool, Set.of()).missingDomains());
    }
}
