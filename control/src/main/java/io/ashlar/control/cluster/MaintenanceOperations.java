package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.checks.survey.PathSurvey;
import io.ashlar.control.checks.survey.Quorum;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Timestamps;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Requests that begin, show and end a node's maintenance. */
public record MaintenanceOperations(
        ControlAccess control, ClusterOperations cluster, StopCheckOperations stopChecks) {
    private static final Duration DEFAULT_DURATION = Duration.ofHours(1);

    /** Checks and reserves the stop, and returns the node. */
    public Schemas.Node begin(String text, Schemas.BeginMaintenance request) {
        long seconds = Objects.requireNonNullElse(request.seconds(), DEFAULT_DURATION.toSeconds());
        if (seconds < 1 || seconds > Maintenance.DURATION_MAX.toSeconds()) {
            throw ControlException.invalid(
                    "a maintenance lasts from 1 s to 24 h", "extend it later if that is too short");
        }
        ControlState state = control.current();
        NodeRecord node = Lookup.node(state, text);
        long now = control.env().millis();
        // The command without hosts, so that a cluster before 'upgrade finalize' says so first.
        control.check(
                command(state, node, new Maintenance(now, now + seconds * 1000, new TreeSet<>())));
        SortedSet<String> hosts =
                Boolean.TRUE.equals(request.extend())
                        ? present(node).hosts()
                        : checkStop(state, node, Boolean.TRUE.equals(request.allowPause()));
        control.submit(command(state, node, new Maintenance(now, now + seconds * 1000, hosts)));
        return cluster.node(text);
    }

    private static ClusterCommand command(
            ControlState state, NodeRecord node, Maintenance maintenance) {
        return new ClusterCommand.BeginMaintenance(
                node.id(), maintenance, Maintenance.nodesIn(state.nodes()));
    }

    private static Maintenance present(NodeRecord node) {
        return node.settings()
                .maintenance()
                .orElseThrow(() ->
                        ControlException.conflict(
                                "stale",
                                "node %s is not in maintenance".formatted(node.id().value()),
                                "begin a new one; 'ashlar audit' shows why the last one ended"));
    }

    /** Returns the hosts whose paths the end waits for. */
    private SortedSet<String> checkStop(ControlState state, NodeRecord node, boolean allowsPause) {
        int id = node.id().value();
        if (node.isInMaintenance()) {
            throw ControlException.conflict(
                    "exists",
                    "node %s is in maintenance already, until %s"
                            .formatted(id, Timestamps.of(present(node).untilMillis())),
                    "extend it if it is yours; 'ashlar audit' shows who began it");
        }
        if (state.jobs()
                .hasOpen(kind ->
                        kind instanceof JobKind.Rebuild(var process)
                                && process.node().equals(node.id()))) {
            throw ControlException.conflict(
                    "in_use",
                    "node %s is being rebuilt elsewhere".formatted(id),
                    "start it, or let the rebuild finish; 'ashlar health mute' mutes its outage");
        }
        PathSurvey paths = stopChecks.paths();
        List<Schemas.StopObstacle> obstacles =
                stopChecks.obstacles(
                        state, Set.of(id), Optional.of(paths).filter(_ -> !allowsPause));
        if (!obstacles.isEmpty()) {
            throw ControlException.conflict(
                    "in_use",
                    obstacles.stream()
                            .map(Schemas.StopObstacle::message)
                            .collect(
                                    Collectors.joining(
                                            "; ", "node " + id + " must not be stopped now: ", "")),
                    obstacles.getFirst().remedy());
        }
        return paths.hostsOf(id).stream()
                .filter(host -> host.length() <= Maintenance.HOST_NAME_MAX)
                .limit(Maintenance.HOSTS_MAX)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public Schemas.MaintenanceStatus show(String text) {
        ControlState state = control.current();
        NodeRecord node = Lookup.node(state, text);
        return new Schemas.MaintenanceStatus(
                node.id().value(), ClusterViews.maintenanceUntil(node), awaited(state, node));
    }

    /**
     * Succeeds without a change if the maintenance has ended already, and the node is back.
     *
     * @param isForced whether it ends although the node is not back
     */
    public void end(String text, boolean isForced) {
        ControlState state = control.current();
        NodeRecord node = Lookup.node(state, text);
        List<String> awaited = isForced ? List.of() : awaited(state, node);
        if (!awaited.isEmpty()) {
            throw ControlException.conflict(
                    "not_ready",
                    "node %s is not back yet: %s"
                            .formatted(node.id().value(), String.join("; ", awaited)),
                    "wait and try again, or force the end if that will not change");
        }
        node.settings()
                .maintenance()
                .ifPresent(maintenance ->
                        control.submit(
                                new ClusterCommand.EndMaintenance(
                                        node.id(), maintenance.untilMillis())));
    }

    /** What the node lacks of its full service. */
    private List<String> awaited(ControlState state, NodeRecord node) {
        ClusterSurvey survey = cluster.survey(state);
        HealthRules rules = survey.rules();
        int id = node.id().value();
        if (!rules.isFit(node)) {
            return List.of("it is down, or does not follow the control plane yet");
        }
        List<String> awaited = new ArrayList<>();
        if (Quorum.of(survey).missing().contains(id)) {
            awaited.add("it does not vote yet");
        }
        long behind =
                state.placementGroups().values().stream()
                        .filter(group -> group.targets().contains(node.id()))
                        .filter(group -> !rules.liveMembers(group).contains(node.id()))
                        .count();
        if (behind > 0) {
            awaited.add("%s of its replicas are not in sync".formatted(behind));
        }
        for (Pool pool : state.pools().values()) {
            if (pool.coding().holdsOn(node.id())
                    && rules.verifiedFragments(pool, Set.of())
                            .missingDomains()
                            .contains(node.failureDomain())) {
                awaited.add(
                        "fragments of pool %s in its failure domain are not verified"
                                .formatted(pool.name()));
            }
        }
        node.settings()
                .maintenance()
                .map(maintenance -> stopChecks.paths().lackingPathTo(id, maintenance.hosts()))
                .filter(hosts -> !hosts.isEmpty())
                .ifPresent(hosts -> awaited.add("it has no path from " + PathSurvey.named(hosts)));
        return awaited;
    }
}
