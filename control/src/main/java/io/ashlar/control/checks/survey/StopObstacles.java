package io.ashlar.control.checks.survey;

import io.ashlar.api.Schemas.StopObstacle;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What stopping some nodes would make unavailable. A node that does not answer, or is in
 * maintenance, counts as stopped.
 */
public final class StopObstacles {
    private StopObstacles() {}

    public static List<StopObstacle> of(ClusterSurvey survey, Set<Integer> stopped) {
        Set<Integer> reserved = ids(Maintenance.nodesIn(survey.state().nodes()));
        reserved.removeAll(stopped);
        if (reserved.isEmpty()) {
            return ofStopping(survey, stopped);
        }
        Set<Integer> all = new TreeSet<>(stopped);
        all.addAll(reserved);
        String remedy = "wait for the end of the maintenance of these nodes: " + text(reserved);
        return ofStopping(survey, all).stream()
                .map(each -> new StopObstacle(each.code(), each.message(), remedy))
                .toList();
    }

    private static List<StopObstacle> ofStopping(ClusterSurvey survey, Set<Integer> stopped) {
        ControlState state = survey.state();
        HealthRules health = new HealthRules(state, survey.answers());
        List<StopObstacle> obstacles = new ArrayList<>();
        checkQuorum(Quorum.of(survey), stopped).ifPresent(obstacles::add);
        for (Pool pool : state.pools().values()) {
            checkPool(state, pool, health, stopped).ifPresent(obstacles::add);
            checkFragments(pool, health, stopped).ifPresent(obstacles::add);
        }
        return obstacles;
    }

    private static Optional<StopObstacle> checkQuorum(Quorum now, Set<Integer> stopped) {
        Quorum after = now.without(stopped);
        if (after.spare() >= 0) {
            return Optional.empty();
        }
        List<Integer> missing = now.missing().stream().filter(id -> !stopped.contains(id)).toList();
        String remedy =
                missing.isEmpty()
                        ? "stop fewer voters at a time, or drain them until other nodes have their"
                                + " votes"
                        : "wait until these nodes are up and vote again: " + text(missing);
        return Optional.of(
                new StopObstacle(
                        HealthCode.NO_QUORUM.name(),
                        "%s of the %s voters (%s) would be left, and Raft needs %s"
                                .formatted(
                                        after.working().size(),
                                        now.voters().size(),
                                        text(now.voters()),
                                        now.majority()),
                        remedy));
    }

    /** Groups without a replica on the stopped nodes are not affected, whatever their health. */
    private static Optional<StopObstacle> checkPool(
            ControlState state, Pool pool, HealthRules health, Set<Integer> stopped) {
        int lost = 0;
        Set<Integer> awaited = new TreeSet<>();
        for (PgConfig group : state.groupsOf(pool.id())) {
            if (ids(group.members().keySet()).stream().noneMatch(stopped::contains)) {
                continue;
            }
            Set<Integer> left = ids(health.fitMembers(group));
            left.removeAll(stopped);
            if (left.size() < pool.inSyncMin()) {
                lost++;
                ids(group.targets()).stream()
                        .filter(id -> !left.contains(id) && !stopped.contains(id))
                        .forEach(awaited::add);
            }
        }
        if (lost == 0) {
            return Optional.empty();
        }
        String remedy =
                awaited.isEmpty()
                        ? "stop fewer nodes at a time, or drain them first"
                        : "wait until these nodes are up and have caught up: " + text(awaited);
        return Optional.of(
                new StopObstacle(
                        HealthCode.GROUPS_UNAVAILABLE.name(),
                        "pool %s: %s of %s placement groups would have fewer than %s replicas in sync"
                                .formatted(pool.name(), lost, pool.pgCount(), pool.inSyncMin()),
                        remedy));
    }

    private static Optional<StopObstacle> checkFragments(
            Pool pool, HealthRules health, Set<Integer> stopped) {
        FragmentRedundancy left = health.verifiedFragments(pool, stopped);
        if (left.spare() >= 0
                || stopped.stream().noneMatch(id -> pool.coding().holdsOn(new NodeId(id)))) {
            return Optional.empty();
        }
        return Optional.of(
                new StopObstacle(
                        HealthCode.FRAGMENTS_UNAVAILABLE.name(),
                        "pool %s: fragments would be missing in failure domains %s%s, and its code survives %s"
                                .formatted(
                                        pool.name(),
                                        String.join(", ", left.missingDomains()),
                                        left.isExceeded() ? "" : ", others are damaged",
                                        pool.coding().parityMin()),
                        "stop fewer nodes at a time, or wait until the missing fragments are back, verified or rebuilt"));
    }

    private static Set<Integer> ids(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String text(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
