package io.ashlar.control.checks;

import io.ashlar.common.NodeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.rules.LayoutRules;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Whether two servers or two sites still survive the loss of either (docs/layouts.md). */
record LayoutChecks(ClusterSurvey survey, Raised raised) {
    private static final String CATCH_UP =
            "bring back the missing nodes or disks, and do not stop other nodes until the catch-up is complete";

    void run() {
        if (!survey.isInTouch()) {
            return;
        }
        ControlState state = survey.state();
        HealthRules health = survey.rules();
        for (Pool pool : state.pools().values()) {
            checkReplicas(state, pool, health);
            checkLayout(state, pool);
            checkMinimum(pool);
        }
        checkVoters();
    }

    /** Below the pool's minimum, a group is reported as unavailable instead. */
    private void checkReplicas(ControlState state, Pool pool, HealthRules health) {
        int alone = 0;
        SortedMap<String, Integer> inOneSite = new TreeMap<>();
        for (PgConfig group : state.groupsOf(pool.id())) {
            List<NodeId> live = health.liveMembers(group);
            alone += live.size() == 1 && pool.replicas() > 1 && pool.inSyncMin() == 1 ? 1 : 0;
            if (pool.layout().spansSites()
                    && live.stream().map(state::siteOf).distinct().count() == 1) {
                inOneSite.merge(state.siteOf(live.getFirst()), 1, Integer::sum);
            }
        }
        String groups = "pool %s: %s of %s placement groups have ";
        if (alone > 0) {
            raised.add(
                    HealthCode.LAST_REPLICA,
                    Subjects.pool(pool.name()),
                    groups.formatted(pool.name(), alone, pool.pgCount())
                            + "only one replica in sync",
                    CATCH_UP);
        }
        inOneSite.forEach((site, count) ->
                raised.add(
                        HealthCode.SITE_REDUNDANCY_LOST,
                        Subjects.pool(pool.name()),
                        groups.formatted(pool.name(), count, pool.pgCount())
                                + "replicas in sync only in site "
                                + site,
                        CATCH_UP));
    }

    private void checkLayout(ControlState state, Pool pool) {
        String problem = LayoutRules.problem(state, pool);
        List<String> sites = Topology.defaultSites(state);
        if (problem == null
                && pool.replicas() > 1
                && pool.layout().sites().isEmpty()
                && !sites.isEmpty()) {
            problem =
                    "may have all replicas of a group in one site; run 'ashlar pool set %s --sites %s', or name one site"
                            .formatted(pool.name(), String.join(",", sites));
        }
        if (problem == null && Topology.isTwoServers(state) && pool.inSyncMinWanted() > 1) {
            problem =
                    "stops writes when one of the two servers fails; run 'ashlar pool set %s --replicas 2 --in-sync-min 1'"
                            .formatted(pool.name());
        }
        if (problem != null) {
            raised.add(
                    HealthCode.LAYOUT_UNSAFE,
                    Subjects.pool(pool.name()),
                    "pool " + pool.name() + " " + problem);
        }
    }

    private void checkMinimum(Pool pool) {
        if (Topology.hasLowMinimum(pool)) {
            raised.add(
                    HealthCode.IN_SYNC_MIN_LOW,
                    Subjects.pool(pool.name()),
                    "pool %s accepts writes with only 1 of its %s replicas in sync"
                            .formatted(pool.name(), pool.replicas()),
                    "once the missing nodes are back, run 'ashlar pool set %s --in-sync-min 2'"
                            .formatted(pool.name()));
        }
    }

    private void checkVoters() {
        ControlState state = survey.state();
        for (String site : Topology.spannedSites(state)) {
            long there =
                    survey.voters().stream()
                            .filter(voter -> state.siteOf(voter).equals(site))
                            .count();
            if (there > 0 && 2 * there >= survey.voters().size()) {
                raised.add(
                        HealthCode.LAYOUT_UNSAFE,
                        Subjects.CLUSTER,
                        "site %s has %s of %s voters, so there is no majority without it"
                                .formatted(site, there, survey.voters().size()),
                        "keep a witness and servers of both sites up and active; the Raft votes are then reassigned automatically");
            }
        }
    }
}
