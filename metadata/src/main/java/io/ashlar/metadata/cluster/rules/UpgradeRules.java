package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.hosts.views.AssumedViews;
import io.ashlar.metadata.jobs.rules.JobRules;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Commands about format versions. Nodes of different builds must get the same results, so these
 * rules never look at what this build supports.
 */
public final class UpgradeRules {
    /** This many fit in a rejection's message together with the remedy. */
    private static final int NAMED_NODES_MAX = 24;

    private UpgradeRules() {}

    static Result announce(Step step, ClusterCommand.Announce command) {
        Versions versions = step.state().versions();
        // Until it is founded, a cluster may still be below the oldest version of its nodes.
        if (versions.active() > command.build().newestFormat()
                || (step.state().isFounded() && !command.build().supports(versions.active()))) {
            throw new Rejection(Reason.VERSION, command.build().refusal(versions.active()));
        }
        Result result = step.apply(command.registration());
        return step.applied(
                result.state().withVersions(versions.withBuild(command.node(), command.build())));
    }

    static Result finalizeUpgrade(Step step, ClusterCommand.FinalizeUpgrade command) {
        ControlState state = step.state();
        Versions versions = state.versions();
        if (command.format() <= versions.active()) {
            return step.applied(state);
        }
        if (state.nodes().isEmpty()) {
            throw new Rejection(Reason.VERSION, "no node has registered; start the nodes first");
        }
        List<NodeId> lacking = versions.lacking(command.format(), state.nodes().keySet());
        if (!lacking.isEmpty()) {
            throw new Rejection(
                    Reason.VERSION,
                    "format version "
                            + command.format()
                            + " is not supported by "
                            + named(lacking)
                            + "; upgrade and start every node, or remove those that are gone");
        }
        ControlState next =
                state.withVersions(versions.withActive(command.format())).at(step.index());
        if (!versions.isFormat6() && next.versions().isFormat6()) {
            next = JobRules.scrubAfterUpgrade(step.on(withCatchUpsEnded(next, step.index())));
            next = AssumedViews.recorded(next, step.index());
        }
        return step.applied(next);
    }

    /** Learners start again, since they may depend on a change record that has a gap. */
    private static ControlState withCatchUpsEnded(ControlState state, long index) {
        TreeMap<PgId, PgConfig> groups = new TreeMap<>(state.placementGroups());
        groups.replaceAll((_, group) -> group.with().targetsIndex(index).build());
        return state.withPlacementGroups(groups);
    }

    private static String named(List<NodeId> nodes) {
        int more = nodes.size() - NAMED_NODES_MAX;
        return nodes.stream()
                .limit(NAMED_NODES_MAX)
                .map(node -> Integer.toString(node.value()))
                .collect(
                        Collectors.joining(
                                ", ",
                                nodes.size() == 1 ? "node " : "nodes ",
                                more > 0 ? " and " + more + " more" : ""));
    }
}
