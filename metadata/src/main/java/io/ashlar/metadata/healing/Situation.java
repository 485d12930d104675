package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.healing.HealingRules.Rule;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.planning.Obstacle;
import io.ashlar.metadata.state.ControlState;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The input of one step of the control loop.
 *
 * @param silent unresponsive nodes
 * @param away those among them that have exceeded the away timeout
 * @param back nodes under rebuild that respond again
 * @param leaving nodes to be emptied by a drain or rebuild that is not paused
 * @param rules {@link HealingRules#ALL} in production
 */
record Situation(
        ControlState state,
        SortedSet<NodeId> silent,
        SortedSet<NodeId> away,
        SortedSet<NodeId> back,
        SortedSet<NodeId> leaving,
        HealingRules rules) {

    /** Derives the leaving nodes from the jobs; a paused or ended job does not count. */
    static Situation of(
            ControlState state,
            SortedSet<NodeId> silent,
            SortedSet<NodeId> away,
            SortedSet<NodeId> back,
            HealingRules rules) {
        TreeSet<NodeId> leaving = new TreeSet<>();
        for (NodeRecord node : state.nodes().values()) {
            boolean isDrained =
                    node.adminState() == AdminState.DRAINING
                            && state.jobs()
                                    .openLike(new JobKind.Drain(node.id()))
                                    .map(job -> mayGoOn(job, rules))
                                    .orElse(true);
            boolean isRebuilt =
                    (silent.contains(node.id()) || !rules.has(Rule.SILENT_ONLY))
                            && lastRebuild(state, node)
                                    .map(job -> mayGoOn(job, away.contains(node.id()), rules))
                                    .orElse(false);
            if (isDrained || isRebuilt) {
                leaving.add(node.id());
            }
        }
        return new Situation(state, silent, away, back, leaving, rules);
    }

    private static boolean mayGoOn(JobRecord open, HealingRules rules) {
        return open.isRunning() || !rules.has(Rule.PAUSE_HOLDS);
    }

    private static boolean mayGoOn(JobRecord rebuild, boolean isAway, HealingRules rules) {
        return switch (rebuild.state()) {
            case RUNNING, PAUSED -> mayGoOn(rebuild, rules);
            case DONE -> isAway;
            case CANCELLED, FAILED -> false;
        };
    }

    /** The last rebuild of a node's present process, if one is remembered. */
    static Optional<JobRecord> lastRebuild(ControlState state, NodeRecord node) {
        JobKind kind = new JobKind.Rebuild(node.process());
        return state.jobs().all().values().stream()
                .filter(job -> job.kind().equals(kind))
                .max(Comparator.comparingLong(JobRecord::id));
    }

    /** Responsive targets that are not members yet. */
    TreeSet<NodeId> receivers(PgConfig group, SortedSet<NodeId> targets) {
        TreeSet<NodeId> receivers = new TreeSet<>(targets);
        receivers.removeAll(group.members().keySet());
        receivers.removeAll(silent);
        return receivers;
    }

    /** Whether any replica of the group is moving. */
    boolean isUnderWay(PgConfig group) {
        return !receivers(group, group.targets()).isEmpty()
                || !group.targets().containsAll(group.members().keySet());
    }

    /** Whether a node is a member or target of a group. */
    static boolean holds(PgConfig group, NodeId node) {
        return group.members().containsKey(node) || group.targets().contains(node);
    }

    /** Why a leaving node cannot be emptied; null if its replicas can be placed elsewhere. */
    @Nullable String obstacle(NodeId node) {
        return Obstacle.of(state, node, n -> !silent.contains(n.id()) && !leaving.contains(n.id()));
    }
}
